/**
 * The stored formats in which the rules for reading a crash changed. Users keep fingerprints, so released rules never change. To read a
 * log differently, add the next format here, and put the change behind `format >= N`. Every comparison then follows, and
 * `test/runtime/crashes/formats.test.ts` fails if an earlier reading has moved.
 */

export const newestFormat: number = 7;
export const earlierFormats: readonly number[] = [6, 5];
