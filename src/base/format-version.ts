/**
 * The format version of stored files. Releases 0.1.0 and 1.0.0 wrote version 1, or no version at all.
 *
 * Check the version before validating anything else. Otherwise a file from a newer release is reported as corrupt.
 */
import { OrdealError } from './errors.ts';

export const formatVersion = 7;
export const formatVersions = [1, 2, 3, 4, 5, 6, formatVersion] as const;
export type FormatVersion = (typeof formatVersions)[number];

export function isFormatVersion(version: unknown): version is FormatVersion {
  return formatVersions.some(known => known === version);
}

export interface StoredFile {
  /** How messages name the file: `the plan`. */
  readonly what: string;
  readonly file: string;
}

/** Throws `NEWER_FORMAT` if `version` is newer than this release. Validating any other value is left to the caller. */
export function rejectNewerFormat(version: unknown, { what, file }: StoredFile): void {
  if (!isNewerFormat(version)) return;
  throw new OrdealError(describeNewerFormat(what, version), {
    code: 'NEWER_FORMAT',
    hint: upgradeHint,
    place: { file },
  });
}

export function isNewerFormat(version: unknown): version is number {
  return typeof version === 'number' && Number.isInteger(version) && version > formatVersion;
}

export function describeNewerFormat(what: string, version: number): string {
  return `${what} has format version ${version}, but this ordeal reads versions up to ${formatVersion}`;
}

export const upgradeHint = 'it was written by a newer release: upgrade ordeal';
