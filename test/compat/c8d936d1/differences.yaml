# Where the exported types differ from those of c8d936d1. Any other difference fails signatures.e2e.test.ts.
