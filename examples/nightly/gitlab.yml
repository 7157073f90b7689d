# GitLab CI: save it as .gitlab/ordeal-nightly.yml, add a pipeline schedule, and write in .gitlab-ci.yml:
#   include:
#     - local: .gitlab/ordeal-nightly.yml
#       inputs: {shards: 8}
# The job "ordeal-report" keeps the whole reports. It fails when a shard found something or did not come back.
# ordeal must be in the devDependencies of your project (docs/getting-started/installation.md).
spec:
  inputs:
    audit:
      description: What follows "ordeal audit"
      default: ordeal.yaml --for 2h
    shards:
      type: number
      default: 4
---
ordeal-shard:
  image: node:22
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  parallel: $[[ inputs.shards ]]
  timeout: 3h
  script:
    - npm ci --include=dev
    - node_modules/.bin/ordeal audit --seed "$CI_PIPELINE_ID" --shard "${CI_NODE_INDEX:-1}/$CI_NODE_TOTAL" --out "night/shard-${CI_NODE_INDEX:-1}" $[[ inputs.audit ]]
  artifacts:
    when: always
    paths: [night/]

ordeal-report:
  image: node:22
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  needs: [ordeal-shard]
  script:
    - npm ci --include=dev
    - node_modules/.bin/ordeal report night --exit-code
  artifacts:
    when: always
    paths: [night/]
