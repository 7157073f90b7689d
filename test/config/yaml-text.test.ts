import { expect, test } from 'vitest';
import { parseYaml } from '../../src/config/yaml/document.ts';

test.for(['\r', '\r\n', '\n'])('%j ends a line of YAML', end => {
  const document = parseYaml(['services:', '  a:', '    image: "x"', ''].join(end), 'f');
  expect(document.value).toEqual({ services: { a: { image: 'x' } } });
  expect(document.placeOfKey(['services', 'a', 'image']).line).toBe(3);
});

test('a no-break space after a key is named, with its place', () => {
  expect(() => parseYaml('a: 1\nb:\u00a02\nc: 3\n', 'f')).toThrow(
    expect.objectContaining({ message: expect.stringContaining('U+00A0'), place: { file: 'f', line: 2, column: 3 } }),
  );
});
