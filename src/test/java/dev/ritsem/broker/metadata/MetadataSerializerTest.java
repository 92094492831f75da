package dev.ritsem.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclEvent.AclDeleted;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialRemoved;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialSet;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.backup.BackupEvent;
import dev.ritsem.broker.metadata.balance.BalanceChanged;
import dev.ritsem.broker.metadata.balance.BalanceImage;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerDemoted;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerFenced;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerRegistered;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerShutdownBegun;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerUnfenced;
import dev.ritsem.broker.metadata.broker.BrokerEvent.BrokerUnregistered;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.broker.RegisteredLogDir;
import dev.ritsem.broker.metadata.config.ConfigEvent.BrokerConfigsChanged;
import dev.ritsem.broker.metadata.config.ConfigEvent.GroupConfigsChanged;
import dev.ritsem.broker.metadata.feature.FeatureLevelSet;
import dev.ritsem.broker.metadata.history.ChangesRecorded;
import dev.ritsem.broker.metadata.image.ClusterEvent.ClusterFormatted;
import dev.ritsem.broker.metadata.image.ClusterEvent.ControllerElected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.link.AccessItem;
import dev.ritsem.broker.metadata.link.ClusterLink;
import dev.ritsem.broker.metadata.link.CredentialName;
import dev.ritsem.broker.metadata.link.LinkEvent;
import dev.ritsem.broker.metadata.link.Mirror;
import dev.ritsem.broker.metadata.link.MirrorStop;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.producer.ProducerIdsReserved;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metadata.telemetry.ClientMetricsChanged;
import dev.ritsem.broker.metadata.token.DelegationTokenEvent.DelegationTokenRemoved;
import dev.ritsem.broker.metadata.token.DelegationTokenEvent.DelegationTokenSet;
import dev.ritsem.broker.metadata.token.StoredToken;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.DeletedPartitionsChanged;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicPurged;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicSoftDeleted;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicUndeleted;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicDeleted;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.voter.VotersChanged;
import dev.ritsem.testing.ProductClasses;
import dev.ritsem.wire.calls.BackupStatus;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.calls.RecordedChange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes below are on people's disks: a test that fails here is right and the change wrong. */
class MetadataSerializerTest {
  private static final TopicId ID = new TopicId(0x0102030405060708L, 0x1112131415161718L);
  private static final BrokerId B1 = new BrokerId(1);
  private static final BrokerId B2 = new BrokerId(2);
  private static final BrokerRegistration BROKER =
      new BrokerRegistration(
          B1,
          new UUID(3, 4),
          5,
          List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "h", 9092)),
          "r",
          true);
  private static final PartitionRegistration LED =
      new PartitionRegistration(List.of(B1, B2), List.of(B2), B2, 7, 9);
  private static final PartitionRegistration LEADERLESS =
      new PartitionRegistration(List.of(B1), List.of(B1), null, 1, 2);
  private static final BrokerRegistration LEAVING =
      new BrokerRegistration(B1, new UUID(3, 4), 5, null, false, true, List.of(), List.of());
  private static final BrokerRegistration WITH_DIRECTORIES =
      new BrokerRegistration(
          B1,
          new UUID(3, 4),
          5,
          null,
          false,
          false,
          List.of(),
          List.of(new RegisteredLogDir("/a", false, null), new RegisteredLogDir("/b", true, null)));
  private static final PartitionRegistration MOVING =
      new PartitionRegistration(List.of(B2, B1), List.of(B1), List.of(B2), List.of(B1), B1, 1, 2);
  private static final TopicImage TOPIC =
      new TopicImage("t", ID, List.of(LED, LEADERLESS), Map.of("retention.ms", "1"));

  private static final AclRecord ACL = new AclRecord(2, 3, "t", "User:u", "*", 3, 3);

  private final MetadataSerializer serializer = new MetadataSerializer();

  static Stream<Arguments> stored() {
    return Stream.of(
        Arguments.of(
            new ClusterFormatted("c"), "cluster-formatted-1", "bf69636c757374657249646163ff"),
        Arguments.of(
            new ControllerElected(B2, 3),
            "controller-elected-1",
            "bf6c636f6e74726f6c6c65724964026f636f6e74726f6c6c657245706f636803ff"),
        Arguments.of(
            new FeatureLevelSet("metadata.version", (short) 25),
            "feature-level-set-1",
            "bf6766656174757265706d657461646174612e76657273696f6e656c6576656c1819ff"),
        Arguments.of(
            new BrokerRegistered(BROKER),
            "broker-registered-1",
            "bf6662726f6b6572bf626964016b696e6361726e6174696f6e5000000000000000030000"
                + "0000000000046565706f636805647261636b61726666656e636564f569656e64706f696e"
                + "74739fbf686c697374656e657269504c41494e544558546870726f746f636f6c69504c41"
                + "494e5445585464686f7374616864706f7274192384ffffffff"),
        Arguments.of(
            new BrokerFenced(B1, 5), "broker-fenced-1", "bf6662726f6b6572016565706f636805ff"),
        Arguments.of(
            new BrokerUnfenced(B1, 5), "broker-unfenced-1", "bf6662726f6b6572016565706f636805ff"),
        Arguments.of(
            new BrokerRegistered(LEAVING),
            "broker-registered-1",
            "bf6662726f6b6572bf626964016b696e6361726e6174696f6e5000000000000000030000"
                + "0000000000046565706f6368056666656e636564f474696e436f6e74726f6c6c65645368"
                + "7574646f776ef569656e64706f696e74739fffffff"),
        Arguments.of(
            new BrokerRegistered(WITH_DIRECTORIES),
            "broker-registered-1",
            "bf6662726f6b6572bf626964016b696e6361726e6174696f6e5000000000000000030000"
                + "0000000000046565706f6368056666656e636564f469656e64706f696e74739fff676c6f"
                + "67446972739fbf6470617468622f6168636f72646f6e6564f4ffbf6470617468622f6268"
                + "636f72646f6e6564f5ffffffff"),
        Arguments.of(
            new BrokerShutdownBegun(B1, 5),
            "broker-shutdown-begun-1",
            "bf6662726f6b6572016565706f636805ff"),
        Arguments.of(
            new BrokerDemoted(B1, 5, "a"),
            "broker-demoted-1",
            "bf6662726f6b6572016565706f63680566726561736f6e6161ff"),
        Arguments.of(
            new BrokerUnregistered(B1, 5),
            "broker-unregistered-1",
            "bf6662726f6b6572016565706f636805ff"),
        Arguments.of(
            new BrokerConfigsChanged(B1, Map.of("a", "1"), Set.of("b")),
            "broker-configs-changed-1",
            "bf6662726f6b65720163736574bf61616131ff6772656d6f7665649f6162ffff"),
        Arguments.of(
            new BrokerConfigsChanged(null, Map.of("a", "1"), Set.of()),
            "broker-configs-changed-1",
            "bf63736574bf61616131ff6772656d6f7665649fffff"),
        Arguments.of(
            new GroupConfigsChanged("g", Map.of("a", "1"), Set.of("b")),
            "group-configs-changed-1",
            "bf6567726f7570616763736574bf61616131ff6772656d6f7665649f6162ffff"),
        Arguments.of(
            new TopicCreated(TOPIC),
            "topic-created-1",
            "bf65746f706963bf646e616d65617462696450010203040506070811121314151617186a"
                + "706172746974696f6e739fbf61729f0102ff61699f02ff616c02616507617009ffbf6172"
                + "9f01ff61699f01ff616501617002ffff67636f6e66696773bf6c726574656e74696f6e2e"
                + "6d736131ffffff"),
        Arguments.of(
            new TopicCreated(new TopicImage("t", ID, List.of(LEADERLESS), Map.of(), 2)),
            "topic-created-1",
            "bf65746f706963bf646e616d65617462696450010203040506070811121314151617186a"
                + "706172746974696f6e739fbf61729f01ff61699f01ff616501617002ffff67636f6e6669"
                + "6773bfff6b74696572656445706f636802ffff"),
        Arguments.of(
            new TopicDeleted(ID),
            "topic-deleted-1",
            "bf67746f70696349645001020304050607081112131415161718ff"),
        Arguments.of(
            new TopicSoftDeleted(ID, "a", 1, 2),
            "topic-soft-deleted-1",
            "bf67746f706963496450010203040506070811121314151617186964656c657465644279"
                + "61616b64656c6574656441744d730169707572676541744d7302ff"),
        Arguments.of(
            new TopicUndeleted(ID),
            "topic-undeleted-1",
            "bf67746f70696349645001020304050607081112131415161718ff"),
        Arguments.of(
            new LinkEvent.LinkChanged(
                new ClusterLink(
                    new LinkDefinition("a", "h:1", "", ".*", "g", "p", 2, false, false),
                    LinkState.PAUSED)),
            "link-changed-1",
            "bf646c696e6bbf6a646566696e6974696f6ebf646e616d65616170626f6f747374726170"
                + "5365727665727363683a316770726f66696c656066746f70696373622e2a6667726f7570"
                + "736167667072656669786170717265706c69636174696f6e466163746f72026c636f7069"
                + "6573416363657373f4687265766572736573f4ff65737461746566504155534544ffff"),
        Arguments.of(
            new LinkEvent.AccessCopied(
                "a", AccessItem.of(new AclRecord(2, 3, "t", "U:u", "*", 3, 3))),
            "access-copied-1",
            "bf646c696e6b6161646974656dbf6361636cbf6c7265736f7572636554797065026b7061747465726e54"
                + "797065036c7265736f757263654e616d656174697072696e636970616c63553a7564686f"
                + "7374612a696f7065726174696f6e036a7065726d697373696f6e03ffffff"),
        Arguments.of(
            new LinkEvent.AccessReleased(AccessItem.of(new QuotaEntity("u", null, null))),
            "access-released-1",
            "bf646974656dbf6571756f7461bf64757365726175ffffff"),
        Arguments.of(
            new BackupEvent.BackupNoted(new BackupStatus("a", 1, 2, "")),
            "backup-noted-1",
            "bf66737461747573bf686c6f636174696f6e61616a696e74657276616c4d730167706f696e744d73026770726f626c656d60ffff"),
        Arguments.of(
            new BackupEvent.BackupForgotten("a"),
            "backup-forgotten-1",
            "bf686c6f636174696f6e6161ff"),
        Arguments.of(new LinkEvent.LinkDeleted("a"), "link-deleted-1", "bf646e616d656161ff"),
        Arguments.of(
            new LinkEvent.MirrorCreated(new Mirror(ID, "t", ID, 1, List.of())),
            "mirror-created-1",
            "bf666d6972726f72bf67746f706963496450010203040506070811121314151617186b73"
                + "6f75726365546f706963617468736f757263654964500102030405060708111213141516"
                + "17186c636175676874557041744d73016773746f707065649fffffff"),
        Arguments.of(
            new LinkEvent.MirrorCaughtUp(ID, 2),
            "mirror-caught-up-1",
            "bf67746f706963496450010203040506070811121314151617186674696d654d7302ff"),
        Arguments.of(
            new LinkEvent.MirrorStopped(
                ID, List.of(new MirrorStop(1, MirrorStop.Reason.DIVERGED, 3))),
            "mirror-stopped-1",
            "bf67746f706963496450010203040506070811121314151617186573746f70739fbf6970"
                + "6172746974696f6e0166726561736f6e68444956455247454469656e644f666673657403"
                + "ffffff"),
        Arguments.of(
            new TopicPurged(ID),
            "topic-purged-1",
            "bf67746f70696349645001020304050607081112131415161718ff"),
        Arguments.of(
            new DeletedPartitionsChanged(
                new PartitionsChanged(List.of(new PartitionChange(ID, 3, LEADERLESS)))),
            "deleted-partitions-changed-1",
            "bf676368616e676564"
                + "bf676368616e6765739fbf61745001020304050607081112131415161718616e036172bf"
                + "61729f01ff61699f01ff616501617002ffffffffff"),
        Arguments.of(
            new PartitionsCreated(ID, 2, List.of(LED)),
            "partitions-created-1",
            "bf67746f706963496450010203040506070811121314151617186e666972737450617274"
                + "6974696f6e026a706172746974696f6e739fbf61729f0102ff61699f02ff616c02616507"
                + "617009ffffff"),
        Arguments.of(
            new PartitionsChanged(List.of(new PartitionChange(ID, 3, LEADERLESS))),
            "partitions-changed-1",
            "bf676368616e6765739fbf61745001020304050607081112131415161718616e036172bf"
                + "61729f01ff61699f01ff616501617002ffffffff"),
        Arguments.of(
            new PartitionsChanged(List.of(new PartitionChange(ID, 3, MOVING))),
            "partitions-changed-1",
            "bf676368616e6765739fbf61745001020304050607081112131415161718616e036172bf"
                + "61729f0201ff61699f01ff61619f02ff616d9f01ff616c01616501617002ffffffff"),
        Arguments.of(
            new TopicConfigsChanged(ID, Map.of("a", "1"), Set.of("b")),
            "topic-configs-changed-1",
            "bf67746f7069634964500102030405060708111213141516171863736574bf61616131ff"
                + "6772656d6f7665649f6162ffff"),
        Arguments.of(
            new ScramCredentialSet(new ScramRecord("u", "SCRAM-SHA-256", "s", "k", "v", 4_096)),
            "scram-credential-set-1",
            "bf64757365726175696d656368616e69736d6d534352414d2d5348412d3235366473616c"
                + "7461736973746f7265644b6579616b697365727665724b657961766a697465726174696f"
                + "6e73191000ff"),
        Arguments.of(
            new ScramCredentialRemoved("u", "SCRAM-SHA-256"),
            "scram-credential-removed-1",
            "bf64757365726175696d656368616e69736d6d534352414d2d5348412d323536ff"),
        Arguments.of(
            new ClientQuotasChanged(
                new QuotaEntity("u", "", null),
                Map.of("producer_byte_rate", 1.5),
                List.of("request_percentage")),
            "client-quotas-changed-1",
            "bf66656e74697479bf6475736572617568636c69656e74496460ff63736574bf7270726f"
                + "64756365725f627974655f72617465fb3ff8000000000000ff6772656d6f7665649f7272"
                + "6571756573745f70657263656e74616765ffff"),
        Arguments.of(
            new ClientQuotasChanged(
                new QuotaEntity(null, null, "::1"), Map.of(), List.of("connection_creation_rate")),
            "client-quotas-changed-1",
            "bf66656e74697479bf626970633a3a31ff63736574bfff6772656d6f7665649f7818636f"
                + "6e6e656374696f6e5f6372656174696f6e5f72617465ffff"),
        Arguments.of(
            new ClientMetricsChanged("a", Map.of("metrics", "*")),
            "client-metrics-changed-1",
            "bf646e616d65616167636f6e66696773bf676d657472696373612affff"),
        Arguments.of(
            new VotersChanged(List.of(new Voter(new BrokerId(4), "h", 9345))),
            "voters-changed-1",
            "bf66766f746572739fbf626964046468" + "6f7374616864706f7274192481ffffff"),
        Arguments.of(
            new BalanceChanged(
                new BalanceImage(
                    true, false, List.of(B1), List.of(B2), List.of(new PartitionRef(ID, 3)))),
            "balance-changed-1",
            "bf657374617465bf66706175736564f569726571756573746564f467736574746c65649f"
                + "01ff676c656176696e679f02ff666d6f76696e679fbf67746f70696349645001020304"
                + "05060708111213141516171869706172746974696f6e03ffffffff"),
        Arguments.of(
            new ChangesRecorded(List.of(new RecordedChange(7, 1_000, "topic", "a", "deleted"))),
            "changes-recorded-1",
            "bf676368616e6765739fbf6776657273696f6e076474696d651903e8646b696e6465746f"
                + "706963677375626a656374616164746578746764656c65746564ffffff"),
        Arguments.of(
            new ChangesRecorded(
                List.of(new RecordedChange(7, 1_000, "topic", "a", "deleted", "User:bob"))),
            "changes-recorded-1",
            "bf676368616e6765739fbf6776657273696f6e076474696d651903e8646b696e6465746f"
                + "706963677375626a656374616164746578746764656c6574656466636c69656e746855"
                + "7365723a626f62ffffff"),
        Arguments.of(
            new AclCreated(ACL),
            "acl-created-1",
            "bf6c7265736f7572636554797065026b7061747465726e54797065036c7265736f757263"
                + "654e616d656174697072696e636970616c66557365723a7564686f7374612a696f706572"
                + "6174696f6e036a7065726d697373696f6e03ff"),
        Arguments.of(
            new AclDeleted(ACL),
            "acl-deleted-1",
            "bf6c7265736f7572636554797065026b7061747465726e54797065036c7265736f757263"
                + "654e616d656174697072696e636970616c66557365723a7564686f7374612a696f706572"
                + "6174696f6e036a7065726d697373696f6e03ff"),
        Arguments.of(
            new DelegationTokenSet(
                new StoredToken("i", "h", "User:o", "User:r", List.of("User:a"), 1, 3, 2)),
            "delegation-token-set-1",
            "bf65746f6b656ebf62696461696c70617373776f7264486173686168656f776e65726655"
                + "7365723a6f6972657175657374657266557365723a726872656e65776572739f66557365"
                + "723a61ff686973737565644d7301656d61784d7303686578706972794d7302ffff"),
        Arguments.of(
            new DelegationTokenRemoved("i"), "delegation-token-removed-1", "bf6269646169ff"),
        Arguments.of(
            new ProducerIdsReserved(5_000_000_000L, 1_000),
            "producer-ids-reserved-1",
            "bf6f666972737450726f647563657249641b000000012a05f2006473697a651903e8ff"),
        Arguments.of(
            IMAGE.applyAll(
                List.of(
                    new BrokerConfigsChanged(B1, Map.of("a", "1"), Set.of()),
                    new BrokerConfigsChanged(null, Map.of("a", "2"), Set.of()))),
            "image-1",
            "bf6776657273696f6e0869636c7573746572496461636c636f6e74726f6c6c6572496401"
                + "6f636f6e74726f6c6c657245706f6368016e6e65787450726f647563657249641903e868"
                + "6665617475726573bf616603ff6d62726f6b6572436f6e666967739fbf67636f6e666967"
                + "73bf61616132ffffbf6662726f6b65720167636f6e66696773bf61616131ffffff676272"
                + "6f6b6572739fbf626964016b696e6361726e6174696f6e50000000000000000300000000"
                + "000000046565706f636805647261636b61726666656e636564f569656e64706f696e7473"
                + "9fbf686c697374656e657269504c41494e544558546870726f746f636f6c69504c41494e"
                + "5445585464686f7374616864706f7274192384ffffffff66746f706963739fbf646e616d"
                + "65617462696450010203040506070811121314151617186a706172746974696f6e739fbf"
                + "61729f0102ff61699f02ff616c02616507617009ffbf61729f01ff61699f01ff61650161"
                + "7002ffff67636f6e66696773bf6c726574656e74696f6e2e6d736131ffffffff"),
        Arguments.of(
            IMAGE,
            "image-1",
            "bf6776657273696f6e0669636c7573746572496461636c636f6e74726f6c6c6572496401"
                + "6f636f6e74726f6c6c657245706f6368016e6e65787450726f647563657249641903e868"
                + "6665617475726573bf616603ff6762726f6b6572739fbf626964016b696e6361726e6174"
                + "696f6e50000000000000000300000000000000046565706f636805647261636b61726666"
                + "656e636564f569656e64706f696e74739fbf686c697374656e657269504c41494e544558"
                + "546870726f746f636f6c69504c41494e5445585464686f7374616864706f7274192384ff"
                + "ffffff66746f706963739fbf646e616d6561746269645001020304050607081112131415"
                + "1617186a706172746974696f6e739fbf61729f0102ff61699f02ff616c02616507617009"
                + "ffbf61729f01ff61699f01ff616501617002ffff67636f6e66696773bf6c726574656e74"
                + "696f6e2e6d736131ffffffff"));
  }

  private static final ClusterImage IMAGE =
      ClusterImage.EMPTY.applyAll(
          List.of(
              new ClusterFormatted("c"),
              new FeatureLevelSet("f", (short) 3),
              new ControllerElected(B1, 1),
              new BrokerRegistered(BROKER),
              new TopicCreated(TOPIC),
              new ProducerIdsReserved(0, 1_000)));

  @ParameterizedTest
  @MethodSource("stored")
  void writesAndReadsTheBytesThatAreOnDisks(Object object, String manifest, String hex)
      throws Exception {
    assertThat(serializer.manifest(object)).isEqualTo(manifest);
    assertThat(HexFormat.of().formatHex(serializer.toBinary(object))).isEqualTo(hex);
    assertThat(serializer.fromBinary(HexFormat.of().parseHex(hex), manifest)).isEqualTo(object);
  }

  @Test
  void theImageContainsConfigsOfGroups() throws Exception {
    ClusterImage image =
        IMAGE.applyAll(
            List.of(
                new GroupConfigsChanged("g", Map.of("a", "1", "b", "2"), Set.of()),
                new GroupConfigsChanged("h", Map.of("a", "3"), Set.of())));

    Object read = serializer.fromBinary(serializer.toBinary(image), "image-1");

    assertThat(read).isEqualTo(image).isNotEqualTo(IMAGE);
  }

  @Test
  void theImageContainsLinksAndWhatTheyOwn() throws Exception {
    ClusterImage image =
        IMAGE.applyAll(
            List.of(
                new LinkEvent.LinkChanged(
                    new ClusterLink(
                        new LinkDefinition("a", "h:1", "", ".*", ".*", "", 0, true, false),
                        LinkState.FOLLOWING)),
                new LinkEvent.MirrorCreated(new Mirror(ID, "t", ID, 1, List.of())),
                new LinkEvent.AccessCopied(
                    "a", AccessItem.of(new AclRecord(2, 3, "t", "U:u", "*", 3, 3))),
                new LinkEvent.AccessCopied("a", AccessItem.of(new QuotaEntity("", null, null))),
                new LinkEvent.AccessCopied("a", AccessItem.of(new CredentialName("u", "m")))));

    Object read = serializer.fromBinary(serializer.toBinary(image), "image-1");

    assertThat(read).isEqualTo(image).isNotEqualTo(IMAGE);
  }

  @Test
  void theImageContainsWhereProducerIdsWereCounted() throws Exception {
    ClusterImage image = IMAGE.with(ProducerIdsImage.PART, new ProducerIdsImage(1L << 45, 3_000));

    assertThat(serializer.fromBinary(serializer.toBinary(image), "image-1")).isEqualTo(image);
  }

  @Test
  void theImageContainsClientQuotas() throws Exception {
    ClusterImage image =
        IMAGE.applyAll(
            List.of(
                new ClientQuotasChanged(
                    new QuotaEntity("", "c", null), Map.of("a", 1.0, "b", 0.1), List.of()),
                new ClientQuotasChanged(
                    new QuotaEntity(null, null, ""), Map.of("a", 1e300), List.of())));

    Object read = serializer.fromBinary(serializer.toBinary(image), "image-1");

    assertThat(read).isEqualTo(image).isNotEqualTo(IMAGE);
  }

  @Test
  void theImageContainsAcls() throws Exception {
    ClusterImage image =
        IMAGE.applyAll(
            List.of(
                new AclCreated(ACL),
                new AclCreated(new AclRecord(2, 4, "t", "User:u", "*", 3, 3))));

    Object read = serializer.fromBinary(serializer.toBinary(image), "image-1");

    assertThat(read).isEqualTo(image).isNotEqualTo(IMAGE);
  }

  @Test
  void theImageContainsDelegationTokens() throws Exception {
    StoredToken token =
        new StoredToken("i", "h", "User:o", "User:r", List.of("User:a", "User:b"), 1, 3, 2);
    ClusterImage image = IMAGE.applyAll(List.of(new DelegationTokenSet(token)));

    Object read = serializer.fromBinary(serializer.toBinary(image), "image-1");

    assertThat(read).isEqualTo(image).isNotEqualTo(IMAGE);
  }

  @Test
  void hasAStoredExampleOfEveryEvent() {
    Set<Class<?>> stored =
        stored().map(example -> example.get()[0].getClass()).collect(Collectors.toSet());
    assertThat(ProductClasses.recordsImplementing(MetadataEvent.class))
        .isNotEmpty()
        .isSubsetOf(stored);
  }

  @Test
  void itsIdentifierNeverChanges() {
    assertThat(serializer.identifier()).isEqualTo(8201);
  }

  @Test
  void skipsFieldsThatALaterVersionAdded() throws Exception {
    byte[] later =
        map(out -> {
          out.writeObjectFieldStart("newObject");
          out.writeStringField("clusterId", "not this one");
          out.writeEndObject();
          out.writeStringField("clusterId", "c");
          out.writeArrayFieldStart("newList");
          out.writeNumber(1);
          out.writeEndArray();
        });

    assertThat(serializer.fromBinary(later, "cluster-formatted-1"))
        .isEqualTo(new ClusterFormatted("c"));
  }

  @Test
  void anEntryOfALaterVersionIsRejectedWithThatReason() {
    assertThatThrownBy(() -> serializer.fromBinary(new byte[] {1}, "topic-created-2"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("topic-created-2")
        .hasMessageContaining("later version");
  }

  @Test
  void refusesAnEntryWithoutANeededFieldAndNamesIt() throws Exception {
    byte[] empty = map(out -> {});

    assertThatThrownBy(() -> serializer.fromBinary(empty, "topic-deleted-1"))
        .isInstanceOf(NotSerializableException.class)
        .hasMessageContaining("'topicId' is missing");
  }

  @Test
  void truncatedBytesAreRejected() {
    byte[] whole = serializer.toBinary(IMAGE);
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> serializer.fromBinary(cut, "image-1"))
          .isInstanceOf(NotSerializableException.class);
    }
  }

  @Test
  void otherClassesAreRejected() {
    assertThatThrownBy(() -> serializer.manifest("text"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> serializer.toBinary("text"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private interface Fields {
    void write(JsonGenerator out) throws IOException;
  }

  private static byte[] map(Fields fields) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator out = new CBORFactory().createGenerator(bytes)) {
      out.writeStartObject();
      fields.write(out);
      out.writeEndObject();
    }
    return bytes.toByteArray();
  }
}
