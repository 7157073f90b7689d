# Where the exported types differ from those of 9db56c88 (1.2.0). Any other difference fails signatures.e2e.test.ts.

# `data` also takes a list. A program reads one there only if it has written one.
- SystemConfiguration.data may be Array
- SystemConfiguration.data.[] may be Array
- SystemConfiguration.groups[].data may be Array

# Parts of `crashTrial.recording`, whose types are not exported. Only a run makes one, and a program can only hand it back.
- CrashRecording.declined is required
- CrashRecording.unseen is required
- Durability.installed is required
- Durability.pages is required
- Durability.syncs is required
- Durability.tails is required
- DurableLog.minorFiles is required
- DurableLog.unseen is required
- LoggedFile.volume is required
- SyncCall.entry is required
