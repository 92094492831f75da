package dev.ritsem.multijvm.differential;

import dev.ritsem.multijvm.WireConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;

/** The APIs that a server advertises. */
final class ServedApis {
  private static final short VERSION = 3;

  private ServedApis() {}

  /** Every API at every version that both serve. */
  static List<ScenarioWriter.Call> common(InetSocketAddress one, InetSocketAddress other)
      throws IOException {
    ApiVersionsResponseData ours = ask(one);
    List<ScenarioWriter.Call> common = new ArrayList<>();
    for (ApiVersion theirs : ask(other).apiKeys()) {
      ApiVersion our = ours.apiKeys().find(theirs.apiKey());
      if (our == null) {
        continue;
      }
      ApiKeys api = ApiKeys.forId(our.apiKey());
      int lowest = Math.max(api.oldestVersion(), Math.max(our.minVersion(), theirs.minVersion()));
      int highest = Math.min(our.maxVersion(), theirs.maxVersion());
      for (int version = lowest; version <= highest; version++) {
        common.add(new ScenarioWriter.Call(api, (short) version));
      }
    }
    return common;
  }

  private static ApiVersionsResponseData ask(InetSocketAddress server) throws IOException {
    try (WireConnection connection = new WireConnection(server)) {
      connection.send(
          ApiKeys.API_VERSIONS,
          VERSION,
          new ApiVersionsRequestData()
              .setClientSoftwareName("differential")
              .setClientSoftwareVersion("1"));
      return (ApiVersionsResponseData) connection.receive();
    }
  }
}
