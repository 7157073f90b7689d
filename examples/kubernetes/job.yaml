# Runs ordeal next to the store, with "context: in-cluster" in ordeal.yaml. Apply rbac.yaml first.
# To keep the reports, mount a volume and pass its path to --out.
apiVersion: batch/v1
kind: Job
metadata: {name: ordeal}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: ordeal
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 120
      containers:
        - name: ordeal
          image: ordeal-runner   # built from ../nightly/Dockerfile, with kubectl added
          command: [ordeal, run, ordeal.yaml]
