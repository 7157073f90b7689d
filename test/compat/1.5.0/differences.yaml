# Where the exported types differ from those of 1.5.0. Any other difference fails signatures.e2e.test.ts.
# List each under a program in this folder that uses the type as the release allowed, and still compiles and runs.
