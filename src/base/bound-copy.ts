/** Objects from programs may be frozen, or instances of classes, so an adapter can neither change nor spread them. */

/** A plain object with all properties of `object`, including inherited ones. Methods stay bound to the original. */
export function boundCopy<T extends object>(object: T): T {
  const copy: Record<PropertyKey, unknown> = {};
  let owner: object | null = object;
  for (; owner !== null && owner !== Object.prototype; owner = Reflect.getPrototypeOf(owner)) {
    for (const key of Reflect.ownKeys(owner).filter(each => each !== 'constructor')) {
      const value: unknown = Reflect.get(object, key);
      copy[key] = typeof value === 'function' ? value.bind(object) : value;
    }
  }
  return copy as T;
}

/** Whether spreading it would lose its methods. */
export function isInstance(object: object): boolean {
  const prototype = Reflect.getPrototypeOf(object);
  return prototype !== null && prototype !== Object.prototype;
}
