package dev.ritsem.broker.coordinator.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.coordinator.Answer;
import dev.ritsem.broker.coordinator.StateMachineDriver;
import dev.ritsem.broker.coordinator.group.GroupTypes;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroupDriver.Decision;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import dev.ritsem.broker.coordinator.group.type.MemberDisconnected;
import dev.ritsem.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One group, with requests as clients send them. */
final class GroupUnderTest {
  static final String GROUP = "g";
  static final int SESSION_MS = 10_000;
  static final int REBALANCE_MS = 60_000;

  /** The initial rebalance delay. */
  static final int QUIET_MS = 1_000;

  static final ClassicGroupSettings SETTINGS =
      new ClassicGroupSettings(3_000, 6_000, 1_800_000, Integer.MAX_VALUE);

  final StateMachineDriver<GroupEvent, GroupRequest, ClassicGroupDriver> driver;

  GroupUnderTest() {
    this(SETTINGS);
  }

  GroupUnderTest(ClassicGroupSettings settings) {
    IdSource ids = IdSource.from(Seeds.random(1));
    driver =
        new StateMachineDriver<>(
            GROUP,
            entityId -> new ClassicGroupDriver(new ClassicGroup(entityId, settings, ids)),
            GroupTypes.RECORDS);
  }

  static ClassicProtocol protocol(String name, String metadata) {
    return new ClassicProtocol(name, bytes(metadata));
  }

  static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  static String text(Bytes bytes) {
    return new String(bytes.array(), StandardCharsets.UTF_8);
  }

  /** A request to join, to be changed where a test needs something else. */
  static final class Join {
    private String memberId = "";
    private @Nullable String instanceId;
    private String protocolType = "consumer";
    private List<ClassicProtocol> protocols = List.of(protocol("range", ""));
    private boolean memberIdRequired;
    private boolean skipAssignment = true;
    private int sessionTimeoutMs = SESSION_MS;
    private int rebalanceTimeoutMs = REBALANCE_MS;

    Join as(String id) {
      memberId = id;
      return this;
    }

    Join instance(String id) {
      instanceId = id;
      return this;
    }

    Join type(String type) {
      protocolType = type;
      return this;
    }

    Join with(ClassicProtocol... offered) {
      protocols = List.of(offered);
      return this;
    }

    Join with(String... names) {
      protocols = Arrays.stream(names).map(name -> protocol(name, name + "?")).toList();
      return this;
    }

    Join needingId() {
      memberIdRequired = true;
      return this;
    }

    Join withoutSkipAssignment() {
      skipAssignment = false;
      return this;
    }

    Join sessionMs(int ms) {
      sessionTimeoutMs = ms;
      return this;
    }

    Join rebalanceMs(int ms) {
      rebalanceTimeoutMs = ms;
      return this;
    }
  }

  static Join join() {
    return new Join();
  }

  Answer<JoinGroupResult> tell(Join join) {
    Answer<JoinGroupResult> answer = new Answer<>();
    driver.tell(
        new JoinGroup(
            GROUP,
            join.memberId,
            join.instanceId,
            "client",
            "/127.0.0.1",
            join.sessionTimeoutMs,
            join.rebalanceTimeoutMs,
            join.protocolType,
            join.protocols,
            join.memberIdRequired,
            join.skipAssignment,
            "a test",
            answer));
    return answer;
  }

  Answer<SyncGroupResult> sync(String memberId, int generation, Map<String, String> assignments) {
    return sync(memberId, null, generation, null, null, assignments);
  }

  Answer<SyncGroupResult> sync(
      String memberId,
      @Nullable String instanceId,
      int generation,
      @Nullable String protocolType,
      @Nullable String protocolName,
      Map<String, String> assignments) {
    Map<String, Bytes> given = new HashMap<>();
    assignments.forEach((id, text) -> given.put(id, bytes(text)));
    return sync(
        new SyncGroup(
            GROUP,
            memberId,
            instanceId,
            generation,
            protocolType,
            protocolName,
            given,
            false,
            new Answer<>()));
  }

  private Answer<SyncGroupResult> sync(SyncGroup request) {
    driver.tell(request);
    return (Answer<SyncGroupResult>) request.reply();
  }

  Answer<SyncGroupResult> syncBytes(
      String memberId, int generation, Map<String, Bytes> assignments) {
    return sync(
        new SyncGroup(
            GROUP, memberId, null, generation, null, null, assignments, false, new Answer<>()));
  }

  /** A request of a client that can do without the assignment of an interim generation. */
  Answer<SyncGroupResult> syncSkippingInterim(String memberId, int generation) {
    return sync(
        new SyncGroup(
            GROUP, memberId, null, generation, null, null, Map.of(), true, new Answer<>()));
  }

  ErrorCode heartbeat(String memberId, int generation) {
    return heartbeat(memberId, null, generation);
  }

  ErrorCode heartbeat(String memberId, @Nullable String instanceId, int generation) {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new Heartbeat(GROUP, memberId, instanceId, generation, false, answer));
    return answer.response();
  }

  /** A heartbeat of a client that does not mind if the answer comes late. */
  Answer<ErrorCode> patientHeartbeat(String memberId, @Nullable String instanceId, int generation) {
    Answer<ErrorCode> answer = new Answer<>();
    driver.tell(new Heartbeat(GROUP, memberId, instanceId, generation, true, answer));
    return answer;
  }

  void release(String memberId) {
    driver.tell(new ReleaseHeartbeat(GROUP, memberId, "ada"));
  }

  LeaveGroupResult leave(LeaveGroup.Leaver... leavers) {
    Answer<LeaveGroupResult> answer = new Answer<>();
    driver.tell(new LeaveGroup(GROUP, List.of(leavers), answer));
    return answer.response();
  }

  ErrorCode leave(String memberId) {
    return leave(new LeaveGroup.Leaver(memberId, null, null)).members().get(0).error();
  }

  ClassicGroupDescription describe() {
    Answer<ClassicGroupDescription> answer = new Answer<>();
    driver.tell(new DescribeClassicGroup(GROUP, answer));
    return answer.response();
  }

  String state() {
    return describe().state();
  }

  void disconnect(String memberId) {
    driver.tell(new MemberDisconnected(GROUP, memberId, "ada"));
  }

  void act(Decision decision) {
    driver.tell(new ClassicGroupDriver.Act(decision));
  }

  ClassicGroup group() {
    return driver.machine().group();
  }

  void advanceMs(long ms) {
    driver.advanceMs(ms);
  }

  /** Several members that have formed a group; each gets its own id for an assignment. */
  List<String> stable(Join... joins) {
    List<Answer<JoinGroupResult>> answers = Arrays.stream(joins).map(this::tell).toList();
    advanceMs(QUIET_MS);
    syncAll(answers);
    assertThat(state()).isEqualTo("Stable");
    return answers.stream().map(answer -> answer.response().memberId()).toList();
  }

  List<String> stableOf(int members) {
    Join[] joins = new Join[members];
    Arrays.setAll(joins, i -> join());
    return stable(joins);
  }

  /** All joined members send SyncGroup, the leader last. */
  Map<String, Answer<SyncGroupResult>> syncAll(List<Answer<JoinGroupResult>> joined) {
    Map<String, Answer<SyncGroupResult>> syncs = new LinkedHashMap<>();
    JoinGroupResult leader = null;
    for (Answer<JoinGroupResult> answer : joined) {
      JoinGroupResult response = answer.response();
      assertThat(response.error()).isEqualTo(ErrorCode.NONE);
      if (response.memberId().equals(response.leader())) {
        leader = response;
      } else {
        syncs.put(response.memberId(), sync(response.memberId(), response.generation(), Map.of()));
      }
    }
    if (leader != null) {
      Map<String, String> assignments = new HashMap<>();
      leader.members().forEach(member -> assignments.put(member.memberId(), member.memberId()));
      syncs.put(leader.memberId(), sync(leader.memberId(), leader.generation(), assignments));
    }
    return syncs;
  }
}
