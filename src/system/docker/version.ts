/**
 * Settings that choose the image or the version of a store; one in Go is compiled, at any version that was published. So a bug and its fix are one
 * word apart, and a cluster can be upgraded while it works.
 */
import { z } from 'zod';
import type { ImageSpec } from '../../runtime/docker/spec.ts';
import type { NodeSpec } from './description.ts';

/** The store is used as the image has it. */
export const imageVersion = 'image';
export const anyVersion = /^\d+\.\d+\.\d+(-[\w.]+)?$/;
export const noUpgrade = 'none';

export const builtInImage = 'built-in';

/** `program` must be on the path of the image. `builtIn` says what the image has that is built here. */
export function imageSetting({ program, example, builtIn }: ImageWords): z.ZodDefault<z.ZodString> {
  return z
    .string()
    .min(1)
    .default(builtInImage)
    .describe(`image with ${program} on its path, as ${example}; ${builtInImage}: ${builtIn}`);
}

type ImageWords = Readonly<Record<'program' | 'example' | 'builtIn', string>>;

export function chosenImage(setting: string, builtIn: ImageSpec): ImageSpec {
  return setting === builtInImage ? builtIn : { name: setting };
}

export function versionSetting(product: string): z.ZodDefault<z.ZodString> {
  return z
    .string()
    .regex(/^(image|\d+\.\d+\.\d+(-[\w.]+)?)$/, 'must be a version: X.Y.Z')
    .default(imageVersion)
    .describe(`${imageVersion}: what the image has; X.Y.Z: this version of ${product}, compiled here with Go`);
}

export function upgradeSetting(product: string): z.ZodDefault<z.ZodString> {
  return z
    .string()
    .min(1)
    .default(noUpgrade)
    .describe(
      `what rolling-upgrade changes the nodes to: X.Y.Z: this version of ${product}, compiled here with Go; or an image`,
    );
}

interface Chosen {
  readonly image: string;
  readonly version: string;
}

/** The part of a node that says to what it can be upgraded. */
export function upgradeOf(to: string, imageOf: (chosen: Chosen) => ImageSpec): Pick<NodeSpec, 'upgradeTo'> {
  if (to === noUpgrade) return {};
  return { upgradeTo: imageOf({ image: to, version: anyVersion.test(to) ? to : imageVersion }) };
}
