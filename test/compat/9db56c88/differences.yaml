# Where the exported types differ from those of 9db56c88 (1.2.0). Any other difference fails signatures.e2e.test.ts.
