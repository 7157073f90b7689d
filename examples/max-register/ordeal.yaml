# Everything here is exported by one module. A path begins at this file.
system: max-register.ts
workload: max-register.ts
checker: max-register.ts
fault: [max-register.ts, restart.yaml]
time-limit: 1s
