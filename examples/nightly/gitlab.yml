# GitLab CI: save it as .gitlab/ordeal-nightly.yml, add a pipeline schedule, and write in .gitlab-ci.yml:
#   include:
#     - local: .gitlab/ordeal-nightly.yml
#       inputs: {shards: 8}
# The job "ordeal-report" keeps the whole reports. It fails when a shard found something or did not come back.
# Its cache carries the history of nights, so several runners need a shared cache.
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
    - node_modules/.bin/ordeal audit --commit "$CI_COMMIT_SHA" --seed "$CI_PIPELINE_ID" --shard "${CI_NODE_INDEX:-1}/$CI_NODE_TOTAL" --out "night/shard-${CI_NODE_INDEX:-1}" $[[ inputs.audit ]]
  artifacts:
    when: always
    paths: [night/]

ordeal-report:
  image: node:22
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      when: always
  needs: [ordeal-shard]
  cache:
    key: ordeal-nights-$CI_COMMIT_REF_SLUG
    paths: [night/nights.json]
    when: always
  script:
    - npm ci --include=dev
    - node_modules/.bin/ordeal report night --nights night/nights.json --exit-code
  artifacts:
    when: always
    paths: [night/]
