/**
 * Settings that choose the image or the version of a store; one in Go is compiled, at any version that was published. So a bug and its fix are one
 * word apart, and a cluster can be upgraded while it works.
 */
import { z } from 'zod';
import type { GoProgram, ImageSpec } from '../../runtime/docker/spec.ts';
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

export function goSettings(product: string): Record<'version' | 'upgrade-to', z.ZodDefault<z.ZodString>> {
  const compiled = `X.Y.Z: this version of ${product}, compiled here with Go`;
  return {
    version: z
      .string()
      .regex(/^(image|\d+\.\d+\.\d+(-[\w.]+)?)$/, 'must be a version: X.Y.Z')
      .default(imageVersion)
      .describe(`${imageVersion}: the version in the image; ${compiled}`),
    'upgrade-to': z
      .string()
      .min(1)
      .default(noUpgrade)
      .describe(`the target of rolling-upgrade: ${compiled}; or an image`),
  };
}

/** The part of a node that says what it runs and to what it can be upgraded, by `imageSetting` and `goSettings`. */
export function goImages(
  chosen: Chosen & { readonly 'upgrade-to': string },
  builtIn: ImageSpec,
  program: Pick<GoProgram, 'name' | 'path'>,
): Pick<NodeSpec, 'image' | 'upgradeTo'> {
  const imageOf = ({ image, version }: Chosen): ImageSpec =>
    version === imageVersion ? chosenImage(image, builtIn) : { name: builtIn.name, go: { ...program, version } };
  return { image: imageOf(chosen), ...upgradeOf(chosen['upgrade-to'], imageOf) };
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
