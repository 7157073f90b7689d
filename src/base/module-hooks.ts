/**
 * Resolution hooks that let a user's modules load as they do in Vite or Playwright:
 *
 * - A `.js` or `.ts` file with `import` or `export` is an ES module, even in a CommonJS project.
 * - TypeScript may import `./limits.ts` as `./limits.js` or `./limits`.
 *
 * Both apply only to imports that Node would reject, and never inside `node_modules`.
 */
import { readFileSync, statSync } from 'node:fs';
import type { ModuleFormat, ResolveFnOutput, ResolveHookContext } from 'node:module';
import { compileFunction } from 'node:vm';
import { orElse } from './or-else.ts';

type Next<Result> = (specifier: string, context: ResolveHookContext) => Result;

/** For `module.registerHooks`, which also passes calls of `require`. */
export function resolveSync(
  specifier: string,
  context: ResolveHookContext,
  next: Next<ResolveFnOutput>,
): ResolveFnOutput {
  if (!new Set(context.conditions).has('import')) return next(specifier, context);
  return withFormat(next(sourceOf(specifier, context), context));
}

/** For `module.register`, before Node 22.15. */
export async function resolve(
  specifier: string,
  context: ResolveHookContext,
  next: Next<Promise<ResolveFnOutput>>,
): Promise<ResolveFnOutput> {
  return withFormat(await next(sourceOf(specifier, context), context));
}

function sourceOf(specifier: string, { parentURL = '' }: ResolveHookContext): string {
  if (!/^\.\.?(\/|$)/.test(specifier) || !extensionOf(parentURL).endsWith('ts')) return specifier;
  const completed = ['.ts', '.js', '/index.ts', '/index.js'].map(ending => specifier.replace(/\/?$/, ending));
  const candidates = [specifier, specifier.replace(/(\.[cm]?)js$/, '$1ts'), ...completed];
  return candidates.find(path => orElse(() => statSync(new URL(path, parentURL)).isFile(), false)) ?? specifier;
}

const moduleStatement = /(^|;)\s*(import|export)\b(?!\s*(\(|type\b|interface\b|declare\b))/m;

function withFormat(resolved: ResolveFnOutput): ResolveFnOutput {
  const extension = extensionOf(resolved.url);
  const isTypeScript = extension === 'ts' && Boolean(Reflect.get(process.features, 'typescript'));
  if ((extension !== 'js' && !isTypeScript) || resolved.format?.startsWith('module')) return resolved;
  const source = orElse(() => readFileSync(new URL(resolved.url), 'utf8'), '');
  // Compiling runs nothing. It tells a statement from the same words in a string or comment.
  if (orElse(() => Boolean(compileFunction(source)), false)) return resolved;
  if (isTypeScript && !moduleStatement.test(source)) return resolved;
  return { ...resolved, format: (isTypeScript ? 'module-typescript' : 'module') as ModuleFormat };
}

/** Empty unless the URL is a file of the user's. */
function extensionOf(url: string): string {
  return url.includes('/node_modules/') ? '' : (/^file:[^?#]*\.(\w+)(?:[?#]|$)/.exec(url)?.[1] ?? '');
}
