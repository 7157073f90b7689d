/** Recognises the services that are not part of a store: jobs that set it up or use it, and tools around it. */
import { type ServiceSettings, wordsIn } from './service-settings.ts';

const jobWords =
  /^(init\w*|setup|creat(e|or)|configur(e|ator)|migrat\w+|provision\w*|join(er)?|certs?|gen|job|wait\w*|backup|seeder|loader|starter|tests?|tester|bench\w*|workload|demo|client|cli|shell|tools?|producer|consumer|app)$/;
const toolWords =
  /^(\w*proxy\w*|nginx|traefik|envoy|caddy|lb|\w*balancer|pgpool|pgbouncer|maxscale|ui|gui|web|webui|console|dashboards?|\w*admin(er)?|\w*insight|commander|express|manager|center|reaper|\w*exporter|prometheus|pushgateway|grafana|kibana|logstash|\w+beat|jaeger\w*|registry|connect|ksql\w*|kafdrop|akhq|\w*spark|portainer)$/;
const formsCluster = /-cli .*--cluster create|rs\.initiate/;
const oneOff =
  /^(true|echo|exit|sleep|tail|curl|mc|\w+-cli|\w+ctl|mongo(sh)?|mysql(sh)?|psql|[cy]s?qlsh|kafka-topics.*)$/;

export function looksLikeTool(nameWords: readonly string[], { image }: ServiceSettings): boolean {
  // As service names, these also stand for nodes, such as the routers of MongoDB.
  const isToolImage = wordsIn(image).some(word => toolWords.test(word) || /^(router|client|cli|operator)$/.test(word));
  return isToolImage || nameWords.some(word => toolWords.test(word));
}

export function looksLikeJob(
  nameWords: readonly string[],
  { words, programs, ownText }: ServiceSettings,
  runsServer: boolean,
): boolean {
  // The server's program may have subcommands for jobs, as in `cockroach init`.
  if (words.slice(0, 2).some(word => /^(init|sql|workload|cert)$/.test(word))) return true;
  if (runsServer) return false;
  if (nameWords.some(word => jobWords.test(word))) return true;
  if (formsCluster.test(/^command=.*/m.exec(ownText)?.[0] ?? '')) return true;
  const others = programs.filter(word => !/^((ba)?sh|do|done|fi|until|while)$/.test(word));
  const isOwnProgram = /^\/(?!(usr\/)?bin\/)/.test(words[0] ?? '');
  return !isOwnProgram && others.length > 0 && others.every(word => oneOff.test(word));
}

/** A node may set itself up too, so a name counts only if the service waits for the cluster. `text` has the script if it is mounted. */
export function looksLikeSetupScript(
  { words, text, ownText }: ServiceSettings,
  { server, comesLast }: { readonly server: RegExp | undefined; readonly comesLast: boolean },
): boolean {
  const script = /([^/]+)\.(?:(?:ba)?sh|js|py)$/.exec(words.at(-1) ?? '')?.[1];
  const source = text.slice(ownText.length);
  const mayServe = source.split(/[^\w-]+/).some(word => server?.test(word) || /^exec$|entrypoint/.test(word));
  if (script === undefined || mayServe) return false;
  const name = wordsIn(script).filter(word => !/^(cluster|rs)$/.test(word));
  return formsCluster.test(source) || (comesLast && /^(init|setup|create|configure)$/.test(name.join()));
}
