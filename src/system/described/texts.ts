/**
 * The texts of a described system that may contain what a configuration takes from the environment: those of its containers
 * and the headers of HTTP requests.
 */
import { mapValues } from '../../base/json-object.ts';
import { mapTexts } from '../../base/secrets/secrets.ts';
import type { HttpClientSpec } from '../../client/http.ts';
import type { ContainerSpec } from '../../runtime/docker/spec.ts';
import type { DescribedSystem } from './described.ts';

type Change = (text: string) => string;

export function withTexts(described: DescribedSystem, change: Change): DescribedSystem {
  const { pods, support, client, primary } = described;
  /** Names and conditions of other containers stay. */
  const inContainer = <C extends ContainerSpec>(container: C): C => {
    const { dependsOn } = container;
    return { ...mapTexts(container, change), ...(dependsOn ? { dependsOn } : {}) };
  };
  return {
    ...described,
    pods:
      pods.form === 'alike'
        ? { ...pods, pod: inContainer(pods.pod) }
        : { ...pods, pods: mapValues(pods.pods, inContainer) },
    ...(support ? { support: mapValues(support, inContainer) } : {}),
    ...(typeof primary === 'object' ? { primary: inHeaders(primary, change) } : {}),
    client: client.type === 'http' ? { ...client, http: inHeaders(client.http, change) } : client,
  };
}

export function inHeaders(http: HttpClientSpec, change: Change): HttpClientSpec {
  const functions = mapValues(http.functions, steps =>
    steps.map(({ headers, ...others }) => ({ ...others, ...(headers ? { headers: mapTexts(headers, change) } : {}) })),
  );
  return { ...http, headers: mapTexts(http.headers, change), functions };
}
