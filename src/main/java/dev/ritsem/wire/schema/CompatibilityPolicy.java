package dev.ritsem.wire.schema;

/** How a comparison treats the properties of objects in JSON Schema. */
public enum CompatibilityPolicy {
  /** Nothing that was allowed may be refused. */
  STRICT,

  /**
   * Optional properties may be added and removed in all objects. By the strict rules, an object
   * that allows further properties cannot get a new one, because it could already have one of this
   * name with any value.
   */
  LENIENT
}
