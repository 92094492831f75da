package dev.ritsem.broker.tier.storage;

import dev.ritsem.base.LetterCase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The classes of a plugin, which come before those of the node, like Kafka's ChildFirstClassLoader.
 * So both can have the same library in different versions.
 */
final class PluginClassLoader extends URLClassLoader {
  static {
    registerAsParallelCapable();
  }

  private static final String EACH_JAR = "*";

  /**
   * What the node and the plugin exchange, and the log. The node's classes count, also if the class
   * path of the plugin has them too.
   */
  private static final Pattern SHARED =
      Pattern.compile(
          "java\\..*|org\\.slf4j\\..*|org\\.apache\\.kafka\\.server\\.log\\.remote\\.storage\\..*"
              + "|org\\.apache\\.kafka\\.common\\.(Configurable|TopicPartition|TopicIdPartition|Uuid)");

  private PluginClassLoader(URL[] urls, ClassLoader node) {
    super(urls, node);
  }

  /**
   * A loader for a class path.
   *
   * @param classPath with the platform's separator; {@code DIRECTORY/*} stands for the jar files of
   *     a directory
   * @throws IOException if a directory cannot be read
   */
  static PluginClassLoader of(String classPath) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath.split(Pattern.quote(java.io.File.pathSeparator), -1)) {
      if (entry.endsWith("/" + EACH_JAR)) {
        Path directory = Path.of(entry.substring(0, entry.length() - EACH_JAR.length()));
        try (Stream<Path> files = Files.list(directory)) {
          files
              .filter(PluginClassLoader::isJar)
              .sorted()
              .map(PluginClassLoader::url)
              .forEach(urls::add);
        }
      } else if (!entry.isBlank()) {
        urls.add(url(Path.of(entry)));
      }
    }
    return new PluginClassLoader(
        urls.toArray(URL[]::new), PluginClassLoader.class.getClassLoader());
  }

  private static boolean isJar(Path file) {
    return LetterCase.lower(file.toString()).endsWith(".jar");
  }

  private static URL url(Path path) {
    try {
      return path.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (SHARED.matcher(name).matches()) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded == null) {
        try {
          loaded = findClass(name);
        } catch (ClassNotFoundException e) {
          return super.loadClass(name, resolve);
        }
      }
      if (resolve) {
        resolveClass(loaded);
      }
      return loaded;
    }
  }

  @Override
  public @Nullable URL getResource(String name) {
    URL own = findResource(name);
    return own == null ? super.getResource(name) : own;
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    List<URL> all = new ArrayList<>(Collections.list(findResources(name)));
    all.addAll(Collections.list(getParent().getResources(name)));
    return Collections.enumeration(all);
  }
}
