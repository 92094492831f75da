package dev.ritsem.multijvm.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What counts as a difference between two responses, and what does not. */
class ComparisonTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void anEpochIsNamedAfterItsOwnGroup() throws JsonProcessingException {
    ServerMemory memory = new ServerMemory();
    JsonNode answer = json("{'memberEpoch':2}");

    for (String group : List.of("a", "b", "a")) {
      memory.learn(json("{'groupId':'%s'}".formatted(group)), answer);

      assertThat(memory.generalise(answer).path("memberEpoch").asText())
          .isEqualTo("memberEpoch of " + group);
    }
  }

  @Test
  void onlyTheAclsOfOtherScenariosAreLeftOut() throws JsonProcessingException {
    JsonNode resources =
        json(
            """
            [{'resourceType':2,'acls':[{'principal':'User:s12-user'}]},
             {'resourceType':4,'acls':[{'principal':'User:s12-user'},{'principal':'User:s1-user'}]}]\
            """);

    assertThat(NormalizedResponses.comparable(resources, new Names("s1-")))
        .isEqualTo(json("[{'resourceType':4,'acls':[{'principal':'User:s1-user'}]}]"));
  }

  @Test
  void abortedTransactionsWithAndWithoutRecordsAreDifferentFields() throws JsonProcessingException {
    assertThat(
            Difference.between(
                "Fetch",
                json(
                    """
                    [{'index':0,'records':[1],'abortedTransactions':[7]},
                     {'index':1,'records':[],'abortedTransactions':[7]}]\
                    """),
                json(
                    """
                    [{'index':0,'records':[1],'abortedTransactions':[]},
                     {'index':1,'records':[],'abortedTransactions':[]}]\
                    """)))
        .extracting(Difference::field)
        .containsExactly("abortedTransactions", "abortedTransactions(without records)");
  }

  @Test
  void onlyPartitionsWithARetriableErrorAreProducedAgain() throws JsonProcessingException {
    String results = "{'responses':[{'name':'t','partitionResponses':[%s]}]}";
    String batches = "{'topicData':[{'name':'t','partitionData':[%s]}]}";
    ProduceRetry retry =
        new ProduceRetry(
            json(results.formatted("{'index':0,'errorCode':0},{'index':1,'errorCode':19}")));

    assertThat(retry.request(json(batches.formatted("{'index':0},{'index':1}"))))
        .isEqualTo(json(batches.formatted("{'index':1}")));
    assertThat(retry.completedBy(json(results.formatted("{'index':1,'errorCode':45}"))))
        .isEqualTo(json(results.formatted("{'index':0,'errorCode':0},{'index':1,'errorCode':45}")));
  }

  private static JsonNode json(String text) throws JsonProcessingException {
    return JSON.readTree(text.replace('\'', '"'));
  }
}
