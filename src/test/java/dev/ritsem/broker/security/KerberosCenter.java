package dev.ritsem.broker.security;

import dev.ritsem.testkit.FreePorts;
import java.nio.file.Path;
import org.apache.kerby.kerberos.kerb.server.KdcConfigKey;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** A key distribution center for the realm EXAMPLE.COM, inside the test's JVM. */
public final class KerberosCenter {
  /** The principal of a node that clients reach at the loopback address. */
  public static final String NODE = "kafka/localhost";

  private static final String CONFIGURATION = "java.security.krb5.conf";
  private static final String REALM = "EXAMPLE.COM";

  private final Path directory;
  private final SimpleKdcServer server;

  private KerberosCenter(Path directory, SimpleKdcServer server) {
    this.directory = directory;
    this.server = server;
  }

  /** Starts one that knows the node and these principals. */
  public static KerberosCenter start(Path directory, String... principals) throws Exception {
    SimpleKdcServer server = new SimpleKdcServer();
    server.setWorkDir(directory.toFile());
    server.setKdcRealm(REALM);
    server.setKdcHost("localhost");
    server.setAllowUdp(false);
    // MIT's clients do not find out from its response how to authenticate in advance.
    server.getKdcConfig().setBoolean(KdcConfigKey.PREAUTH_REQUIRED, false);
    server.setKdcTcpPort(FreePorts.next());
    server.init();
    server.start();
    server.createPrincipals(NODE);
    server.createPrincipals(principals);
    return new KerberosCenter(directory, server);
  }

  /** The krb5.conf of its clients. This JVM uses it already. */
  public Path configuration() {
    return directory.resolve("krb5.conf");
  }

  /** A file with the principal's keys. */
  public Path keys(String principal) throws Exception {
    Path keys = directory.resolve(principal.replace('/', '-') + ".keytab");
    server.exportPrincipal(principal, keys.toFile());
    return keys;
  }

  /** The value of {@code sasl.jaas.config} with which the principal logs in. */
  public String login(String principal) throws Exception {
    return ("com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
            + " refreshKrb5Config=true keyTab=\"%s\" principal=\"%s@%s\";")
        .formatted(keys(principal), principal, REALM);
  }

  public void stop() throws Exception {
    server.stop();
    System.clearProperty(CONFIGURATION);
  }
}
