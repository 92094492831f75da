package dev.ritsem.broker.metadata.image;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The field that holds a record's component on disk, if it is not the component's name. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Stored {
  /** The name of the field; must not change after a release. */
  String value();

  /** Whether the field is omitted if the component is false, 0 or an empty list. */
  boolean omittedIfEmpty() default false;
}
