# Where the exported types differ from those of 78aa48f9. Any other difference fails signatures.e2e.test.ts.
