# Where the exported types differ from those of c8d936d1. Any other difference fails signatures.e2e.test.ts.

# `data` also takes a list. A program reads one there only if it has written one.
- SystemConfiguration.data may be Array
- SystemConfiguration.data.[] may be Array
- SystemConfiguration.groups[].data may be Array
