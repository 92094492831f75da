package dev.ritsem.broker.http;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The web sites whose pages may call a server.
 *
 * @param names host names under which clients know the node
 * @param origins other sites, which an administrator has allowed
 */
public record HttpSites(Set<String> names, Set<String> origins) {
  /** Without the port that browsers leave out. */
  private static final Pattern ORIGIN =
      Pattern.compile("(https(?!.*:443$)|http(?!.*:80$))://[a-z0-9.\\-\\[\\]:]+");

  static final Setting<List<String>> ORIGINS =
      Setting.ofList("ritsem.http.allowed.origins", List.of())
          .rule(
              "origins such as https://shop.example.com",
              all -> all.stream().allMatch(one -> ORIGIN.matcher(one).matches()))
          .documentation(
              "Origins that may call this node from a browser (CORS), for example to tail a"
                  + " topic. Scripts must send the user's credentials explicitly. All other"
                  + " origins are rejected.")
          .build();

  /**
   * The sites of a node.
   *
   * @param names host names under which clients know the node
   */
  public static HttpSites of(Settings settings, Set<String> names) {
    return new HttpSites(names, Set.copyOf(settings.get(ORIGINS)));
  }
}
