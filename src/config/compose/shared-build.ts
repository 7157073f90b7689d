/**
 * Often one service builds an image, and others only name it. They get the same build, whether or not that service is started:
 * ordeal gives what it builds a name of its own, so under theirs they would find an old image, or a stranger's.
 *
 * How it can mislead: a `FROM` in a Dockerfile that names such an image gets what the engine has.
 */
import { isDeepStrictEqual } from 'node:util';
import { read } from '../schema/read.ts';
import { scalar } from '../schema/schema.ts';
import { elementsIfAny, type Field, invalidValue, memberOf } from '../yaml/field.ts';
import type { Service } from './service.ts';

interface Read {
  /** Its name in the file. */
  readonly name: string;
  readonly field: Field;
  readonly own: Service;
}

type IsProject = (name: string) => boolean;

export function withSharedBuild({ name, field, own }: Read, all: readonly Read[], isProject: IsProject): Service {
  if (own.container.image.build) return own;
  const [first, ...others] = all.filter(other => builds(other, shortest(own.container.image.name), isProject));
  if (!first) return own;
  const { image } = first.own.container;
  const rival = others.find(other => !isDeepStrictEqual(other.own.container.image, image));
  const why = rival && `${first.name} and ${rival.name} build this image in different ways`;
  const imageError = why ? invalidValue(memberOf(field, 'image'), why, `give ${name} the build that it needs`) : null;
  return { ...own, container: { ...own.container, image }, imageError };
}

/** Without `image`, Docker Compose names it `PROJECT-SERVICE`; its first version wrote `PROJECT_SERVICE`. */
function builds({ name, field, own }: Read, image: string, isProject: IsProject): boolean {
  if (!own.container.image.build) return false;
  const given = memberOf(field, 'image');
  const tags = [given, ...elementsIfAny(memberOf(field, 'build', 'tags'))].filter(({ value }) => value);
  if (tags.some(tag => shortest(read(scalar, tag)) === image)) return true;
  const endsInService = ['-', '_'].some(separator => image.endsWith(separator + name.toLowerCase()));
  return !given.value && endsInService && isProject(image.slice(0, -name.length - 1));
}

/** `docker.io/library/x:latest` is `x`. */
function shortest(image: string): string {
  return image.trim().replaceAll(/^((index\.)?docker\.io\/)?(library\/)?|:latest$/g, '');
}
