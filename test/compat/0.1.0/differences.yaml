# Where the exported types differ from those of 0.1.0. Any other difference fails signatures.e2e.test.ts.

# The format version was raised.
- HistoryHeader.ordeal may be 2
- Plan.version may be 2

# 1.0.0 changed these types, and both forms cannot hold. Objects of 0.1.0 still run; annotate them as LegacyFault,
# LegacyFaultKind or LegacyWorkload.
- Fault.bit is gone
- Fault.effect is required
- FaultKind.contradiction may be undefined
- FaultKind.defaultTarget may be undefined
- FaultKind.exclusive is gone
- FaultKind.forgets is required
- FaultKind.impossible may be undefined
- FaultKind.kind is gone
- FaultKind.name is required
- FaultKind.needs may be undefined
- FaultKind.schema may be undefined
- FaultKind.whyNothing may be undefined
- Workload.answers is required
- Workload.model may be another object
- Workload.model rejects string

# 1.0.0 turned these durations into objects. They still convert to their number in arithmetic and comparisons.
- Availability.recovery may be another object
- Availability.recovery rejects number
- FaultEffect.firstOk may be another object
- FaultEffect.firstOk rejects number

# 1.0.0 replaced these objects by their `operation`. Stored evidence is converted.
- Evidence.blocked may be number
- Evidence.blocked rejects another object

# Optional since 1.0.0. Built-in models and clusters still have them.
- DiskControl.space().totalBytes may be undefined
- Model.isRead may be undefined
- Model.summary may be undefined
- models.isRead may be undefined
- models.summary may be undefined

# 1.0.0 changed the description of a client. Plans and requests in the old form are converted.
- Described.notices is required
- DescribedClient.directory is required
- HttpClientSpec.functions.[] may be Array
- HttpClientSpec.functions.[] rejects another object

# Not restored: hooks whose arguments could only be built from modules that were never exported.
- DecideOptions.board is gone
- Decision.isMonitored is gone
- JudgeOptions.entry is gone
- makePlan(1) rejects another object

# New fields of objects that ordeal returns. Only a program that builds such an object itself is affected.
- Coverage.faults.withEffect is required
- Coverage.faults.withoutEffect is required
- Coverage.writes is required
- Evidence.precedence is required
- History.notes is required
- History.roles is required
- Judgement.diagnosis is required
- Judgement.notes is required
- OrdealError.with is required
- Recorder.liveness is required
- Recorder.role is required
- ReportData.diagnosis is required
- ReportData.notes is required
- ReportData.roles is required
- ReportData.run.facts rejects null
- ReportFault.groups is required
- ReportFault.tookEffect is required
- ReportOperations.keysAsJson is required
- Verdict.title is required

# New members of unions, for new features. Only an exhaustive switch or a narrower annotation is affected.
- Capability may be "damage"
- Capability may be "maintenance"
- Capability may be "snapshot-transfer"
- Capability may be "spares"
- Capability may be "points"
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
- Capability may be "backup"
- Capability may be "exec"
- Capability may be "members"
- Capability may be "move-shards"
- Capability may be "power"
- Capability may be "stall"
- Capability may be "upgrade"
- CheckResult.reason may be "unclear"
- Cluster.capabilities may be "backup"
- Cluster.capabilities may be "exec"
- Cluster.capabilities may be "members"
- Cluster.capabilities may be "move-shards"
- Cluster.capabilities may be "power"
- Cluster.capabilities may be "stall"
- Cluster.capabilities may be "upgrade"
- Cluster.missing may be "backup"
- Cluster.missing may be "exec"
- Cluster.missing may be "members"
- Cluster.missing may be "move-shards"
- Cluster.missing may be "power"
- Cluster.missing may be "stall"
- Cluster.missing may be "upgrade"
- DescribedSystem.client may be another object
- FaultKind.holds may be "shards"
- FaultKind.needs() may be "backup"
- FaultKind.needs() may be "exec"
- FaultKind.needs() may be "members"
- FaultKind.needs() may be "move-shards"
- FaultKind.needs() may be "power"
- FaultKind.needs() may be "stall"
- FaultKind.needs() may be "upgrade"
- FormatName may be "csv"
- FormatName may be "json"
- HistoryEvent may be another object
- JudgeRequest.checkers may be another object
- JudgeRequest.model may be another object
- PhaseEvent.name may be "liveness"
- PhaseName may be "liveness"
- Plan.consistency may be string
- Reading.format may be "csv"
- Reading.format may be "json"
- Recorder.phase(0) may be "liveness"
- RecorderOptions.onEvent(0) may be another object
- ReportData.phases.name may be "liveness"
- RunOptions.onEvent(0) may be another object
- RunRequest.consistency may be string
- RunRequest.system may be another object
- RunRequest.workload may be another object
- Verdict.verdict may be "limit"

# The summaries are literal types, and their wording is not part of the interface.
- formats may be another object
