package dev.ritsem.node.internal.feature;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.security.SaslSettings;
import dev.ritsem.broker.security.TlsSettings;
import dev.ritsem.broker.security.TokenLoginSettings;
import dev.ritsem.broker.server.handler.access.AlterUserScramCredentialsHandler;
import dev.ritsem.broker.server.handler.access.DescribeUserScramCredentialsHandler;
import dev.ritsem.broker.server.handler.access.SaslAuthenticateHandler;
import dev.ritsem.broker.server.handler.access.SaslHandshakeHandler;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** Authentication of clients, and the users whose passwords the cluster keeps. */
public final class SecurityFeature implements Feature {
  /** Logins whose credentials are checked at the same time; others wait. */
  private static final int CHECKS_MAX = Math.max(4, Runtime.getRuntime().availableProcessors() / 4);

  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(
        TlsSettings.section(),
        SaslSettings.section(),
        TokenLoginSettings.section(),
        FirstUser.section());
  }

  @Override
  public void start(NodeContext node) {
    node.handlers()
        .add(ApiKeys.SASL_HANDSHAKE, new SaslHandshakeHandler())
        .add(
            ApiKeys.SASL_AUTHENTICATE,
            new SaslAuthenticateHandler(
                new FairExecutor(IdleThreads.of("ritsem-logins", CHECKS_MAX), CHECKS_MAX),
                node.settings().get(SaslSettings.FAILED_AUTHENTICATION_DELAY_MS)))
        .add(
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            new AlterUserScramCredentialsHandler(node.controller()))
        .add(
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            new DescribeUserScramCredentialsHandler(node.images()));
    FirstUser.add(node);
  }
}
