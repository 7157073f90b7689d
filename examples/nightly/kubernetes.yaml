# Name your image below, then run "kubectl apply -n NAMESPACE -f kubernetes.yaml". To start an audit now:
#   kubectl create job -n NAMESPACE --from=cronjob/ordeal first
# Each night is an Indexed Job. The last pod waits for the others, which are the shards, and writes /nights/JOB-ID/index.html.
# The Job fails if a shard finds a violation or is lost. /nights/nights.json is the history of nights.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ordeal-nights}
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 20Gi}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: ordeal}
---
# The pods read their Job, because a killed shard cannot report its own end.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ordeal}
rules:
  - {apiGroups: [batch], resources: [jobs], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ordeal}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ordeal}
subjects:
  - {kind: ServiceAccount, name: ordeal}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: ordeal}
spec:
  schedule: 17 1 * * *
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: 5                 # four shards and the report
      parallelism: 4                 # no more than your cluster can run at once
      backoffLimitPerIndex: 0        # a failed shard is a result: it is not retried, and the others continue
      podReplacementPolicy: Failed   # an evicted shard counts as ended only when it has saved its runs
      activeDeadlineSeconds: 12600   # half an hour more than DEADLINE_SECONDS, for the report
      template:
        spec:
          restartPolicy: Never
          serviceAccountName: ordeal
          shareProcessNamespace: true   # the pause container reaps the children of killed nodes
          terminationGracePeriodSeconds: 120
          containers:
            - name: ordeal
              image: ordeal-runner   # built from the Dockerfile beside this file
              env:
                - {name: ORDEAL_AUDIT, value: ordeal.yaml --for 2h}
                - {name: DEADLINE_SECONDS, value: '10800'}   # for all shards, from the start of the Job
                - name: JOB
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/job-name']"}
                - name: JOB_UID
                  valueFrom:
                    fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}
              command: [bash, -ec]
              args:
                - |
                  # A Job that reuses a name must not inherit results.
                  name=$JOB-${JOB_UID:0:8} shard=$((JOB_COMPLETION_INDEX + 1))
                  mkdir -p "/nights/$name"
                  job=$(node /etc/ordeal/job.mjs)
                  read -r shards seconds <<<"$job"
                  [ "$shard" -le "$shards" ] || exec ordeal report "/nights/$name" --nights /nights/nights.json --exit-code
                  exec timeout --foreground --kill-after 120 "$seconds" \
                    ordeal audit --seed "$name" --shard "$shard/$shards" --out "/nights/$name/shard-$shard" --nights /nights/nights.json $ORDEAL_AUDIT
              resources:
                requests: {cpu: '2', memory: 2Gi}
              volumeMounts:
                - {name: nights, mountPath: /nights}
                - {name: scripts, mountPath: /etc/ordeal}
          volumes:
            - name: nights
              persistentVolumeClaim: {claimName: ordeal-nights}
            - name: scripts
              configMap: {name: ordeal}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ordeal}
data:
  job.mjs: |
    // Prints the number of shards and the seconds until the deadline. In the last pod, it first waits for the shards.
    import { once } from 'node:events';
    import { readFileSync } from 'node:fs';
    import { get } from 'node:https';
    import { json } from 'node:stream/consumers';
    import { setTimeout as sleep } from 'node:timers/promises';

    const { env } = process;
    const account = name => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`, 'utf8');

    async function readJob() {
      try {
        const [response] = await once(get({
          host: env.KUBERNETES_SERVICE_HOST,
          port: env.KUBERNETES_SERVICE_PORT,
          path: `/apis/batch/v1/namespaces/${account('namespace')}/jobs/${env.JOB}`,
          headers: { authorization: `Bearer ${account('token')}` },
          ca: account('ca.crt'),
          signal: AbortSignal.timeout(30_000),
        }), 'response');
        const body = await json(response);
        if (response.statusCode !== 200) throw new Error(body.message);
        return body;
      } catch (error) {
        console.error(`cannot read the Job: ${error.message}`);
      }
    }

    let job;
    for (let attempt = 1; !(job = await readJob()); attempt++) {
      if (attempt === 6) process.exit(69);
      await sleep(attempt * 2000);
    }
    const shards = job.spec.completions - 1;
    const deadline = Date.parse(job.status.startTime ?? new Date()) + env.DEADLINE_SECONDS * 1000;
    const ended = ({ succeeded = 0, failed = 0 }) => succeeded + failed;
    if (Number(env.JOB_COMPLETION_INDEX) === shards) {
      console.error(`waiting for ${shards - ended(job.status)} of ${shards} shards`);
      // Shards have two minutes to stop. A pod that is still there is unscheduled or on a lost node.
      while (ended(job.status) < shards && Date.now() < deadline + 120_000) {
        await sleep(2000);
        job = (await readJob()) ?? job;
      }
    }
    console.log(`${shards} ${Math.max(1, Math.ceil((deadline - Date.now()) / 1000))}`);
