package dev.ritsem.tool.cli.secure;

import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A certificate authority for one cluster. The JDK's keytool makes the certificates, because the
 * JDK has no public API for this; its key store lives in a directory that is removed afterwards.
 */
final class CertificateAuthority implements AutoCloseable {
  /** All nodes have the same name, by which they know each other; hosts are alternative names. */
  static final String NODE_NAME = "CN=ritsem-node";

  private static final List<String> FROM_THE_SAME_MACHINE =
      List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1");

  private static final String AUTHORITY = "authority";
  private static final String NODE = "node";
  private static final int AUTHORITY_DAYS = 3_650;
  private static final int NODE_DAYS = 825;

  /** keytool gets the password from its environment, where other users cannot read it. */
  private static final String PASSWORD_VARIABLE = "RITSEM_KEY_STORE_PASSWORD";

  private static final Pattern PEM_BLOCK =
      Pattern.compile("-----BEGIN ([A-Z ]+)-----([^-]+)-----END");
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  private final Path directory;
  private final Path store;
  private final String password;

  private CertificateAuthority(String password) throws IOException {
    this.directory = Files.createTempDirectory("ritsem-keys");
    this.store = directory.resolve("keys.p12");
    this.password = password;
  }

  /**
   * Makes a new one.
   *
   * @param password of its temporary key store
   */
  static CertificateAuthority create(String password)
      throws IOException, GeneralSecurityException, InterruptedException {
    CertificateAuthority made = new CertificateAuthority(password);
    made.keytool(
        "-alias", AUTHORITY,
        "-dname", "CN=Ritsem certificate authority",
        "-validity", "" + AUTHORITY_DAYS,
        "-ext", "bc:critical=ca:true,pathlen:0",
        "-ext", "ku:critical=keyCertSign,cRLSign");
    return made;
  }

  /** Reads one again from the files that hold its certificate and its key. */
  static CertificateAuthority read(String password, Path certificate, Path key)
      throws IOException, GeneralSecurityException {
    PrivateKey signer =
        KeyFactory.getInstance("EC")
            .generatePrivate(new PKCS8EncodedKeySpec(block(Files.readString(key), "PRIVATE KEY")));
    Certificate signers;
    try (InputStream in = Files.newInputStream(certificate)) {
      signers = CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
    CertificateAuthority read = new CertificateAuthority(password);
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry(AUTHORITY, signer, password.toCharArray(), new Certificate[] {signers});
    try (OutputStream out = Files.newOutputStream(read.store)) {
      keys.store(out, password.toCharArray());
    }
    return read;
  }

  /** The first block of this type in a PEM text. */
  static byte[] block(String pem, String type) throws GeneralSecurityException {
    Matcher blocks = PEM_BLOCK.matcher(pem);
    while (blocks.find()) {
      if (blocks.group(1).equals(type)) {
        return Base64.getMimeDecoder().decode(blocks.group(2));
      }
    }
    throw new GeneralSecurityException("there is no " + type + " in it");
  }

  /** The authority's own certificate as PEM. */
  String certificate() throws IOException, GeneralSecurityException {
    return pem("CERTIFICATE", load().getCertificate(AUTHORITY).getEncoded());
  }

  /** The authority's private key as PEM. */
  String key() throws IOException, GeneralSecurityException {
    return pem("PRIVATE KEY", load().getKey(AUTHORITY, password.toCharArray()).getEncoded());
  }

  /**
   * Makes a private key and a certificate for a node, as one PEM text.
   *
   * @param hosts names and addresses by which the node is reached
   */
  String nodeKey(List<String> hosts)
      throws IOException, GeneralSecurityException, InterruptedException {
    KeyStore before = load();
    if (before.containsAlias(NODE)) {
      before.deleteEntry(NODE);
      try (OutputStream out = Files.newOutputStream(store)) {
        before.store(out, password.toCharArray());
      }
    }
    keytool(
        "-alias",
        NODE,
        "-signer",
        AUTHORITY,
        "-dname",
        NODE_NAME,
        "-validity",
        "" + NODE_DAYS,
        "-ext",
        "ku:critical=digitalSignature",
        "-ext",
        "eku=serverAuth,clientAuth",
        "-ext",
        "san="
            + hosts.stream()
                .map(host -> (ADDRESS.matcher(host).matches() ? "ip:" : "dns:") + host)
                .collect(Collectors.joining(",")));
    KeyStore keys = load();
    StringBuilder text =
        new StringBuilder(
            pem("PRIVATE KEY", keys.getKey(NODE, password.toCharArray()).getEncoded()));
    // Without the authority itself, which the other side has.
    return text.append(pem("CERTIFICATE", keys.getCertificate(NODE).getEncoded())).toString();
  }

  private KeyStore load() throws IOException, GeneralSecurityException {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store)) {
      keys.load(in, password.toCharArray());
    }
    return keys;
  }

  private void keytool(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                // A short run: half the processor time.
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass:env",
                PASSWORD_VARIABLE));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put(PASSWORD_VARIABLE, password);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new ToolException(
          ExitCode.FAILED, "keytool could not create a certificate: " + output.trim());
    }
  }

  private static String pem(String type, byte[] bytes) {
    return "-----BEGIN %s-----%n%s%n-----END %s-----%n"
        .formatted(
            type,
            Base64.getMimeEncoder(64, System.lineSeparator().getBytes(StandardCharsets.US_ASCII))
                .encodeToString(bytes),
            type);
  }

  /** Names of another machine, by which clients there and elsewhere reach it. */
  static List<String> namesOf(String host) {
    return Stream.concat(Stream.of(host), FROM_THE_SAME_MACHINE.stream()).toList();
  }

  /** Names of this machine, by which clients may reach it. */
  static List<String> namesOfThisMachine() throws IOException {
    InetAddress self = InetAddress.getLocalHost();
    List<String> names = new ArrayList<>(FROM_THE_SAME_MACHINE);
    names.add(self.getHostName());
    names.add(self.getCanonicalHostName());
    names.add(self.getHostAddress());
    return names.stream().distinct().toList();
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(store);
    Files.delete(directory);
  }
}
