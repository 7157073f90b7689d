# Where the exported types differ from those of 1.0.0. Any other difference fails signatures.e2e.test.ts.

# Only the Docker cluster is given a list of words. A user's own cluster still gets strings.
- CommandControl.run(1) may be Array
