package dev.ritsem.broker.server;

import static dev.ritsem.broker.akkainternal.RemoteMessages.PATH_BYTES_MAX;
import static dev.ritsem.broker.akkainternal.RemoteMessages.PATH_DEPTH_MAX;
import static dev.ritsem.broker.server.ArteryFrame.ACTOR;
import static dev.ritsem.broker.server.ArteryFrame.ARTERY;
import static dev.ritsem.broker.server.ArteryFrame.STRINGS;
import static dev.ritsem.broker.server.RemotingEnvelope.MANIFEST_BYTES_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorPath;
import akka.actor.ActorPaths;
import akka.actor.Address;
import dev.ritsem.broker.metadata.quorum.AkkaHosts;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RemotingEnvelopeTest {
  private static final String ROOT = "akka://ritsem@host:1";
  private static final byte[] EMPTY = {};

  static Stream<String> hosts() {
    return Stream.of(
        "10.0.0.1",
        "[2001:db8::1]",
        "[fe80::1%eth0]",
        "stack_broker1",
        "broker.example.com.",
        ("h".repeat(63) + ".").repeat(3) + "h".repeat(61),
        "_".repeat(253));
  }

  @ParameterizedTest
  @MethodSource("hosts")
  void acceptsThePathsOfNodes(String host) {
    assertThat(AkkaHosts.isValid(host)).isTrue();
    Address node = new Address("akka", "ritsem", AkkaHosts.escape(host), 65_535);
    String entity = "t".repeat(249) + "-2147483647";

    for (String local :
        List.of(
            "/",
            "/deadLetters",
            "/system/cluster/core/daemon/heartbeatSender#2147483647",
            "/system/sharding/ReplicaEntity/999/" + entity + "/log/$$a-adapter#-2147483648",
            "/temp/" + entity + "$a+~",
            "/user/-_.*$+:@&=,!~';%2F")) {
      ActorPath path = ActorPaths.fromString("akka://ritsem" + local);
      String text = path.toSerializationFormatWithAddress(node);

      assertThat(fault(new ArteryFrame(1, STRINGS, text, text, ""))).as(text).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/user/a#x",
        "/user/a#",
        "/user/a#2147483648",
        "/user/a#1#1",
        "/user#1/a",
        "/#1",
        "/user/a?b",
        "/user/a\n",
        "/user/\u00e4",
        "/remote",
        "/remote#1",
        "/remote/a",
        "//remote/a"
      })
  void refusesOtherPaths(String local) {
    assertThat(fault(ArteryFrame.to(ROOT + local))).contains("an invalid recipient");
    assertThat(fault(new ArteryFrame(1, STRINGS, ROOT + local, ACTOR, "")))
        .contains("an invalid sender");
  }

  @Test
  void pathsAndManifestsHaveLimits() {
    String longest = ACTOR + "a".repeat(PATH_BYTES_MAX - ACTOR.length());
    String deepest = ROOT + "/a".repeat(PATH_DEPTH_MAX);
    String manifest = "m".repeat(MANIFEST_BYTES_MAX);

    assertThat(fault(new ArteryFrame(1, STRINGS, longest, deepest, manifest))).isEmpty();
    assertThat(fault(ArteryFrame.to(longest + "a"))).isPresent();
    assertThat(fault(ArteryFrame.to(deepest + "/a"))).isPresent();
    assertThat(fault(new ArteryFrame(1, STRINGS, longest + "a", ACTOR, ""))).isPresent();
    assertThat(fault(new ArteryFrame(1, STRINGS, "", ACTOR, manifest + "m"))).isPresent();
  }

  @Test
  void onlyWhatTheStreamItselfHandlesNeedsNoRecipient() {
    ByteBuf ack = new ArteryFrame(1, ARTERY, "", "", "k").envelope(EMPTY);

    assertThat(RemotingEnvelope.fault(ack, /* isControl= */ true)).isEmpty();
    assertThat(RemotingEnvelope.fault(ack, /* isControl= */ false)).contains("no recipient");
    assertThat(fault(new ArteryFrame(1, ARTERY, "", "", "d"))).isEmpty();
    assertThat(fault(new ArteryFrame(1, STRINGS, "", "", "d"))).contains("no recipient");
  }

  @Test
  void refusesTheSerializerOfNull() {
    assertThat(fault(new ArteryFrame(1, 0, "", ACTOR, ""))).isPresent();
  }

  /** The version, the flags, and the tags that mean compression. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 19, 23, 27})
  void refusesWhatNodesDoNotUse(int index) {
    assertThat(fault(ArteryFrame.to(ACTOR).envelope(EMPTY).setByte(index, 1))).isPresent();
  }

  @Test
  void refusesAHeaderThatEndsEarly() {
    ByteBuf envelope = new ArteryFrame(1, STRINGS, ACTOR, ACTOR, "manifest").envelope(EMPTY);

    for (int length = 0; length < envelope.readableBytes(); length++) {
      assertThat(fault(envelope.slice(0, length))).isPresent();
    }
    assertThat(fault(envelope)).isEmpty();
    assertThat(fault(envelope.setShortLE(28, -1))).isPresent();
  }

  private static Optional<String> fault(ArteryFrame frame) {
    return fault(frame.envelope(EMPTY));
  }

  private static Optional<String> fault(ByteBuf envelope) {
    return RemotingEnvelope.fault(envelope, /* isControl= */ false);
  }
}
