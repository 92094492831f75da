package dev.ritsem.node.internal.cluster;

import akka.actor.AbstractActor;
import akka.actor.Actor;
import akka.io.SimpleDnsCache;
import akka.io.SimpleDnsManager;
import akka.io.dns.AAAARecord;
import akka.io.dns.ARecord;
import akka.io.dns.CachePolicy;
import akka.io.dns.DnsProtocol;
import akka.io.dns.ResourceRecord;
import com.typesafe.config.Config;
import dev.ritsem.broker.metadata.quorum.AkkaHosts;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Resolves the hosts of other nodes for Akka's remoting, {@linkplain AkkaHosts escaped} ones too.
 * Only the JVM caches the answers, as for all other connections of the node.
 */
public final class NodeHostResolver extends AbstractActor {
  private static final Logger logger = LoggerFactory.getLogger("Cluster");

  /** So that a name that stays unknown is logged once. */
  private String lastUnknown = "";

  /** Named in Akka's configuration. */
  @SuppressWarnings("deprecation") // Akka 2.8 has no other way to replace a resolver.
  public static final class Provider implements akka.io.DnsProvider {
    @Override
    public Class<? extends Actor> actorClass() {
      return NodeHostResolver.class;
    }

    @Override
    public Class<? extends Actor> managerClass() {
      return SimpleDnsManager.class;
    }
  }

  /** Akka passes these to every resolver. */
  public NodeHostResolver(SimpleDnsCache unusedCache, Config unusedConfig) {}

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            DnsProtocol.Resolve.class,
            request ->
                getSender()
                    .tell(
                        new DnsProtocol.Resolved(
                            request.name(),
                            CollectionConverters.asScala(recordsOf(request.name())).toList(),
                            CollectionConverters.asScala(List.<ResourceRecord>of()).toList()),
                        getSelf()))
        .build();
  }

  private List<ResourceRecord> recordsOf(String name) {
    String host = AkkaHosts.plain(name);
    try {
      CachePolicy.Ttl ttl = CachePolicy.Ttl$.MODULE$.fromPositive(Duration.ofSeconds(1));
      InetAddress address = InetAddress.getByName(host);
      return List.of(
          address instanceof Inet6Address six
              ? new AAAARecord(name, ttl, six)
              : new ARecord(name, ttl, address));
    } catch (UnknownHostException e) {
      if (!host.equals(lastUnknown)) {
        lastUnknown = host;
        logger.info("Cannot resolve {}, the host of another node; trying again", host);
      }
      return List.of();
    }
  }
}
