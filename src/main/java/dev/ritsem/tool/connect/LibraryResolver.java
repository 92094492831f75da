package dev.ritsem.tool.connect;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.apache.maven.settings.Mirror;
import org.apache.maven.settings.Settings;
import org.apache.maven.settings.building.DefaultSettingsBuilderFactory;
import org.apache.maven.settings.building.DefaultSettingsBuildingRequest;
import org.apache.maven.settings.building.SettingsBuildingException;
import org.eclipse.aether.RepositorySystem;
import org.eclipse.aether.RepositorySystemSession.CloseableSession;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.graph.Exclusion;
import org.eclipse.aether.repository.Authentication;
import org.eclipse.aether.repository.Proxy;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.repository.RepositoryPolicy;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.resolution.DependencyResolutionException;
import org.eclipse.aether.resolution.VersionResolutionException;
import org.eclipse.aether.supplier.RepositorySystemSupplier;
import org.eclipse.aether.supplier.SessionBuilderSupplier;
import org.eclipse.aether.transfer.ArtifactNotFoundException;
import org.eclipse.aether.transfer.MetadataNotFoundException;
import org.eclipse.aether.util.artifact.JavaScopes;
import org.eclipse.aether.util.filter.DependencyFilterUtils;
import org.eclipse.aether.util.repository.AuthenticationBuilder;
import org.eclipse.aether.util.repository.DefaultAuthenticationSelector;
import org.eclipse.aether.util.repository.DefaultMirrorSelector;
import org.eclipse.aether.util.repository.DefaultProxySelector;
import org.jspecify.annotations.Nullable;

/**
 * Finds libraries with all that they need in Maven Central or a mirror of it, as Maven does: with
 * the user's settings.xml and local repository. The checksum of each downloaded file is verified.
 */
public final class LibraryResolver implements AutoCloseable {
  private static final String CENTRAL_ID = "central";
  private static final String CENTRAL = "https://repo.maven.apache.org/maven2";

  /** Stands for the newest version that is no preview. */
  private static final String NEWEST = "RELEASE";

  private static final String ALL = "*";

  private final RepositorySystem system;
  private final CloseableSession session;
  private final RemoteRepository repository;

  /**
   * @param home of the user, with the directory {@code .m2}
   * @param given a repository that is used instead of Maven Central and its mirrors; null for none
   * @param progress is notified of each file
   */
  public LibraryResolver(Path home, @Nullable URI given, DownloadProgress progress) {
    Path maven = home.resolve(".m2");
    Settings settings = settings(maven.resolve("settings.xml"));
    String local = settings.getLocalRepository();
    system = new RepositorySystemSupplier().get();
    session =
        new SessionBuilderSupplier(system)
            .get()
            .withLocalRepositoryBaseDirectories(
                local == null ? maven.resolve("repository") : Path.of(local))
            // Without the environment, whose secrets a downloaded POM could put into a URL.
            .setSystemProperties(System.getProperties())
            .setChecksumPolicy(RepositoryPolicy.CHECKSUM_POLICY_FAIL)
            .setTransferListener(new DownloadListener(progress))
            .setMirrorSelector(given == null ? mirrors(settings) : new DefaultMirrorSelector())
            .setAuthenticationSelector(logins(settings))
            .setProxySelector(proxies(settings))
            .build();
    RemoteRepository central =
        new RemoteRepository.Builder(
                CENTRAL_ID, "default", given == null ? CENTRAL : given.toString())
            .build();
    repository = system.newResolutionRepositories(session, List.of(central)).get(0);
  }

  private static Settings settings(Path file) {
    try {
      return new DefaultSettingsBuilderFactory()
          .newInstance()
          .build(
              new DefaultSettingsBuildingRequest()
                  .setUserSettingsFile(file.toFile())
                  .setSystemProperties(System.getProperties()))
          .getEffectiveSettings();
    } catch (SettingsBuildingException e) {
      throw LibraryException.unavailable("Cannot use %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  private static DefaultMirrorSelector mirrors(Settings settings) {
    DefaultMirrorSelector mirrors = new DefaultMirrorSelector();
    for (Mirror one : settings.getMirrors()) {
      mirrors.add(
          one.getId(),
          one.getUrl(),
          one.getLayout(),
          false,
          one.isBlocked(),
          one.getMirrorOf(),
          one.getMirrorOfLayouts());
    }
    return mirrors;
  }

  private static DefaultAuthenticationSelector logins(Settings settings) {
    DefaultAuthenticationSelector logins = new DefaultAuthenticationSelector();
    settings
        .getServers()
        .forEach(one -> logins.add(one.getId(), login(one.getUsername(), one.getPassword())));
    return logins;
  }

  private static DefaultProxySelector proxies(Settings settings) {
    DefaultProxySelector proxies = new DefaultProxySelector();
    org.apache.maven.settings.Proxy active = settings.getActiveProxy();
    if (active != null) {
      proxies.add(
          new Proxy(
              active.getProtocol(),
              active.getHost(),
              active.getPort(),
              login(active.getUsername(), active.getPassword())),
          active.getNonProxyHosts());
    }
    return proxies;
  }

  private static Authentication login(@Nullable String user, @Nullable String password) {
    return new AuthenticationBuilder().addUsername(user).addPassword(password).build();
  }

  /**
   * Libraries with all that they need.
   *
   * @param name {@code artifact-version} of the first one
   * @param jars in the local repository
   */
  public record Libraries(String name, List<Path> jars) {}

  /**
   * Resolves libraries, and downloads what is missing.
   *
   * @param coordinates {@code group:artifact:version}, or {@code group:artifact} for the newest
   * @param provided {@code group:artifact} of libraries to leave out, with what only they need; the
   *     artifact may be {@code *}
   * @param pinned {@code group:artifact:version} that replace the versions of what the libraries
   *     need
   * @throws LibraryException if one cannot be found or downloaded
   */
  public Libraries resolve(List<String> coordinates, Set<String> provided, List<String> pinned) {
    List<Exclusion> exclusions =
        provided.stream()
            .map(one -> one.split(":", -1))
            .map(one -> new Exclusion(one[0], one[1], ALL, ALL))
            .toList();
    CollectRequest request = new CollectRequest().addRepository(repository);
    pinned.forEach(one -> request.addManagedDependency(new Dependency(artifact(one), "")));
    for (String one : coordinates) {
      request.addDependency(new Dependency(artifact(one), JavaScopes.RUNTIME, false, exclusions));
    }
    try {
      List<Artifact> found =
          system
              .resolveDependencies(
                  session,
                  new DependencyRequest(
                      request, DependencyFilterUtils.classpathFilter(JavaScopes.RUNTIME)))
              .getArtifactResults()
              .stream()
              .map(ArtifactResult::getArtifact)
              .toList();
      Artifact first = found.get(0);
      return new Libraries(
          first.getArtifactId() + "-" + first.getVersion(),
          found.stream().map(Artifact::getPath).toList());
    } catch (DependencyResolutionException e) {
      String names = String.join(", ", coordinates);
      if (isUnknown(e)) {
        throw LibraryException.unknown(
            "%s does not contain %s or a dependency: check the name and the version"
                .formatted(repository.getUrl(), names),
            e);
      }
      throw LibraryException.unavailable(
          "Cannot download %s from %s: %s".formatted(names, repository.getUrl(), e.getMessage()),
          e);
    }
  }

  @Override
  public void close() {
    session.close();
    system.close();
  }

  private static boolean isUnknown(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof VersionResolutionException newest) {
        // One of them is about the local repository.
        return newest.getResult().getExceptions().stream()
            .allMatch(MetadataNotFoundException.class::isInstance);
      }
      if (cause instanceof ArtifactNotFoundException) {
        return true;
      }
    }
    return false;
  }

  private static Artifact artifact(String coordinates) {
    try {
      return new DefaultArtifact(
          coordinates.chars().filter(one -> one == ':').count() == 1
              ? coordinates + ":" + NEWEST
              : coordinates);
    } catch (IllegalArgumentException e) {
      throw LibraryException.unknown(
          "'%s' must be group:artifact or group:artifact:version, as on Maven Central"
              .formatted(coordinates),
          e);
    }
  }
}
