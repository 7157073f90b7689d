# Where the exported types differ from those of 1.3.0. Any other difference fails signatures.e2e.test.ts.
