# Where the exported types differ from those of 1.0.0. Any other difference fails signatures.e2e.test.ts.

# The format version was raised.
- HistoryHeader.ordeal may be 2
- Plan.version may be 2

# New fields of objects that ordeal returns. Only a program that builds such an object itself is affected.
- Availability.byNode is required
- Coverage.faults.bitten is required
- Coverage.faults.ended is required
- Coverage.faults.planned is required
- Coverage.faults.unbitten is required
- Coverage.writes is required
- FinishedRun.directory.policy is required
- FinishedRun.directory.points is required

# New members of unions, for new features. Only an exhaustive switch or a narrower annotation is affected.
- Cluster.capabilities may be "damage"
- Cluster.capabilities may be "maintenance"
- Cluster.capabilities may be "snapshot-transfer"
- Cluster.capabilities may be "spares"
- Cluster.capabilities may be "points"
- Cluster.missing may be "damage"
- Cluster.missing may be "maintenance"
- Cluster.missing may be "snapshot-transfer"
- Cluster.missing may be "spares"
- Cluster.missing may be "points"
- FaultKind.needs() may be "damage"
- FaultKind.needs() may be "maintenance"
- FaultKind.needs() may be "snapshot-transfer"
- FaultKind.needs() may be "spares"
- FaultKind.needs() may be "points"
- FaultKind.holds may be "tasks"
- Anomaly.violation may be "phantom-read"
- Anomaly.violation may be "torn-transaction"
- Anomaly.violation may be "wrong-rows"
- Anomaly.violation may be "write-not-visible"
- Anomaly.violation may be "writes-unavailable"
- Finding.violation may be "phantom-read"
- Finding.violation may be "torn-transaction"
- Finding.violation may be "wrong-rows"
- Finding.violation may be "write-not-visible"
- Finding.violation may be "writes-unavailable"
- HttpOutcome.outcome may be "wrong-node"
- OpenOptions.needs may be "damage"
- OpenOptions.needs may be "maintenance"
- OpenOptions.needs may be "points"
- OpenOptions.needs may be "snapshot-transfer"
- OpenOptions.needs may be "spares"
- OpenOptions.onCapabilities(0).capabilities may be "damage"
- OpenOptions.onCapabilities(0).capabilities may be "maintenance"
- OpenOptions.onCapabilities(0).capabilities may be "points"
- OpenOptions.onCapabilities(0).capabilities may be "snapshot-transfer"
- OpenOptions.onCapabilities(0).capabilities may be "spares"
- OpenOptions.onCapabilities(0).missing may be "damage"
- OpenOptions.onCapabilities(0).missing may be "maintenance"
- OpenOptions.onCapabilities(0).missing may be "points"
- OpenOptions.onCapabilities(0).missing may be "snapshot-transfer"
- OpenOptions.onCapabilities(0).missing may be "spares"
- PhaseEvent.name may be "liveness"
- Reading.format may be "csv"
- Reading.format may be "json"
- Reading.format may be "porcupine"
- SessionOptions.onEvent(0) may be another object

# Only the Docker cluster is given a list of words. A user's own cluster still gets strings.
- CommandControl.run(1) may be Array
