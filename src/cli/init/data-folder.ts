/**
 * Takes the data folders of a service from its volumes. A run replaces each such mount with an empty disk, so it must not be one that
 * brings configuration or code, or that another service uses.
 */
import { readdirSync, statSync } from 'node:fs';
import { orElse } from '../../base/or-else.ts';
import type { Service } from '../../config/compose/service.ts';
import { type ServiceSettings, wordsIn } from './service-settings.ts';

const otherUse =
  /^\/(etc|run|var\/run|var\/log|dev|proc|sys)\/|\/(conf|configs?|certs?|tls|ssl|secrets?|plugins|scripts|backups?|node_modules|[^/]*\.d)$/;
const dataWord = /^(\w*data\w*|db|storage|store|state|lib)$/;
const input = /^Dockerfile|\.(sh|py|js|ts|go|sql|ya?ml|toml|hcl)$/;

/** The most likely first. */
export function dataFoldersOf(
  service: Service,
  { text, volumes }: ServiceSettings,
  all: readonly Service[],
): readonly string[] {
  const isNamedSo = (path: string): boolean => wordsIn(path).some(word => dataWord.test(word));
  const own = service.mounts.filter(({ source, target, readOnly }) => {
    if (readOnly || all.some(other => other !== service && other.mounts.some(mount => mount.source === source)))
      return false;
    if (!source.startsWith('/')) return true;
    if (orElse(() => statSync(source).isFile(), /\.\w+$/.test(target))) return false;
    const names = orElse(() => readdirSync(source), []).filter(name => !name.startsWith('.'));
    return names.length === 0 || (isNamedSo(target) && !names.some(name => input.test(name)));
  });
  const declared = volumes.filter(path => !service.mounts.some(({ target }) => target === path));
  const paths = [...own.map(({ target }) => target), ...declared].filter(mayHoldData);
  const score = (path: string): number => 2 * Number(isNamedSo(path)) + Number(text.includes(path));
  // A folder of logs may hold a write-ahead log, but is hardly all the data.
  return paths.every(path => /\/logs?$/.test(path)) ? [] : paths.toSorted((a, b) => score(b) - score(a));
}

export function mayHoldData(path: string): boolean {
  return !otherUse.test(path);
}
