/** For the case `contract` of `.ci/kubernetes`. */
// oxlint-disable-next-line import/no-default-export
export default { test: { include: ['test/kubernetes/contract.mjs'], testTimeout: 300_000, hookTimeout: 300_000 } };
