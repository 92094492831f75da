package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** A certificate that signs itself, and its private key, in every form that settings take. */
public final class TestCertificate {
  /** The password of all stores and keys. */
  public static final String PASSWORD = "changeit";

  private static final String ALIAS = "test";
  private static final String AUTHORITY = "authority";
  private static final long KEYTOOL_SECONDS = 60;

  private final Path directory;
  private final KeyStore keys;

  private TestCertificate(Path directory, KeyStore keys) {
    this.directory = directory;
    this.keys = keys;
  }

  /**
   * Makes one.
   *
   * @param parent where its files are put
   * @param distinguishedName for example {@code CN=server}
   * @param alternativeNames as keytool writes them: {@code ip:127.0.0.1}
   */
  public static TestCertificate make(Path parent, String distinguishedName, String alternativeNames)
      throws Exception {
    return make(parent, distinguishedName, alternativeNames, "EC");
  }

  /** The same with a key of another algorithm, which may have keytool's options behind it. */
  public static TestCertificate make(
      Path parent, String distinguishedName, String alternativeNames, String... algorithm)
      throws Exception {
    Path directory = Files.createTempDirectory(parent, "keys");
    List<String> options = new ArrayList<>(List.of("-ext", "san=" + alternativeNames, "-keyalg"));
    options.addAll(List.of(algorithm));
    return new TestCertificate(directory, keytool(directory, ALIAS, distinguishedName, options));
  }

  /** One that expired yesterday. Clients trust its authority. */
  public static TestCertificate expired(Path parent, String alternativeNames) throws Exception {
    Path directory = Files.createTempDirectory(parent, "keys");
    keytool(
        directory,
        AUTHORITY,
        "CN=authority",
        List.of("-startdate", "-9d", "-ext", "bc=ca:true", "-keyalg", "EC"));
    KeyStore keys =
        keytool(
            directory,
            ALIAS,
            "CN=node",
            List.of(
                "-signer",
                AUTHORITY,
                "-startdate",
                "-3d",
                "-validity",
                "2",
                "-ext",
                "san=" + alternativeNames,
                "-keyalg",
                "EC"));
    keys.deleteEntry(AUTHORITY);
    return new TestCertificate(directory, keys);
  }

  /** One with two intermediate authorities. Clients trust their root. */
  public static TestCertificate belowIntermediates(Path parent) throws Exception {
    Path directory = Files.createTempDirectory(parent, "keys");
    List<String> authorities = List.of("root", "upper", "lower");
    List<String> signer = List.of();
    for (String authority : authorities) {
      List<String> options = new ArrayList<>(List.of("-ext", "bc=ca:true", "-keyalg", "EC"));
      options.addAll(signer);
      keytool(directory, authority, "CN=" + authority, options);
      signer = List.of("-signer", authority);
    }
    KeyStore keys =
        keytool(directory, ALIAS, "CN=node", List.of("-signer", "lower", "-keyalg", "EC"));
    for (String authority : authorities) {
      keys.deleteEntry(authority);
    }
    return new TestCertificate(directory, keys);
  }

  /** Adds a key to the store in a directory, and reads the store. */
  private static KeyStore keytool(
      Path directory, String alias, String distinguishedName, List<String> options)
      throws Exception {
    Path file = directory.resolve("made.p12");
    Path output = directory.resolve("keytool.log");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                // A short run: half the processor time.
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
                "-J-Dkeystore.pkcs12.macIterationCount=1",
                "-genkeypair",
                "-alias",
                alias,
                "-dname",
                distinguishedName,
                "-storetype",
                "PKCS12",
                "-keystore",
                file.toString(),
                "-storepass",
                PASSWORD));
    command.addAll(options);
    Process keytool =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(keytool.waitFor(KEYTOOL_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(file).as(Files.readString(output)).exists();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      keys.load(in, PASSWORD.toCharArray());
    }
    return keys;
  }

  /** A key store of this type; key and store have {@link #PASSWORD}. */
  public Path keyStore(String type) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    store.setKeyEntry(ALIAS, key(), PASSWORD.toCharArray(), keys.getCertificateChain(ALIAS));
    return save(store, directory.resolve("key." + type));
  }

  /** A trust store with only this certificate. */
  public Path trustStore() throws GeneralSecurityException, IOException {
    return save(trust(), directory.resolve("trust.p12"));
  }

  private static Path save(KeyStore store, Path file) throws GeneralSecurityException, IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, PASSWORD.toCharArray());
    }
    return file;
  }

  /** Key and certificate in one PEM file. */
  public Path pemFile() throws GeneralSecurityException, IOException {
    return Files.writeString(directory.resolve("key.pem"), keyText() + certificateText());
  }

  /** The private key as PEM. */
  public String keyText() throws GeneralSecurityException {
    return pem("PRIVATE KEY", key().getEncoded());
  }

  /** The certificate as PEM. */
  public String certificateText() throws GeneralSecurityException {
    return pem("CERTIFICATE", certificate().getEncoded());
  }

  private Key key() throws GeneralSecurityException {
    return keys.getKey(ALIAS, PASSWORD.toCharArray());
  }

  /** The certificate itself. */
  public Certificate certificate() throws GeneralSecurityException {
    return keys.getCertificate(ALIAS);
  }

  private static String pem(String what, byte[] bytes) {
    String text =
        Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(bytes);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(what, text, what);
  }

  /** For the server, who shows it. */
  public SSLContext shown() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keyManagers(), null, null);
    return context;
  }

  private KeyManager[] keyManagers() throws GeneralSecurityException {
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(keys, PASSWORD.toCharArray());
    return factory.getKeyManagers();
  }

  /** For clients, who trust it and no other. */
  public SSLContext trusted() throws GeneralSecurityException, IOException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trustManagers(), null);
    return context;
  }

  /** The first TLS record of such a client, with two bytes for each application protocol. */
  public byte[] hello(int protocols) throws GeneralSecurityException, IOException {
    SSLEngine client = trusted().createSSLEngine();
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setApplicationProtocols(Collections.nCopies(protocols, "a").toArray(String[]::new));
    client.setSSLParameters(parameters);
    ByteBuffer record = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), record);
    return Arrays.copyOf(record.array(), record.position());
  }

  private TrustManager[] trustManagers() throws GeneralSecurityException, IOException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(trust());
    return factory.getTrustManagers();
  }

  /** For clients with this certificate, who trust only the other. */
  public SSLContext keysAndTrust(TestCertificate trusted)
      throws GeneralSecurityException, IOException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keyManagers(), trusted.trustManagers(), null);
    return context;
  }

  private KeyStore trust() throws GeneralSecurityException, IOException {
    KeyStore trust = KeyStore.getInstance("PKCS12");
    trust.load(null, null);
    Certificate[] chain = keys.getCertificateChain(ALIAS);
    trust.setCertificateEntry(ALIAS, chain[chain.length - 1]);
    return trust;
  }
}
