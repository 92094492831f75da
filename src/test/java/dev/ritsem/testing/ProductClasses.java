package dev.ritsem.testing;

import java.net.URI;
import java.util.List;
import org.junit.platform.commons.support.ReflectionSupport;

/** The classes of {@code src/main}, for tests that must cover every message or event. */
public final class ProductClasses {
  private ProductClasses() {}

  /** All records that implement an interface of {@code src/main}, including nested ones. */
  public static List<Class<?>> recordsImplementing(Class<?> type) {
    URI root = URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString());
    return ReflectionSupport.findAllClassesInClasspathRoot(
        root, found -> found.isRecord() && type.isAssignableFrom(found), name -> true);
  }
}
