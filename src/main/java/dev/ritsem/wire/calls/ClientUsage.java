package dev.ritsem.wire.calls;

import java.util.Comparator;

/** What a client uses at one broker, in all since its connections were opened. */
public record ClientUsage(Client client, long connections, long requests, long in, long out) {

  /**
   * Who uses it.
   *
   * @param user the principal, for example {@code User:billing}
   * @param id empty if it has none
   * @param software the name of its library; empty if unknown
   */
  public record Client(String user, String id, String address, String software)
      implements Comparable<Client> {
    private static final Comparator<Client> ORDER =
        Comparator.comparing(Client::user)
            .thenComparing(Client::id)
            .thenComparing(Client::address)
            .thenComparing(Client::software);

    @Override
    public int compareTo(Client other) {
      return ORDER.compare(this, other);
    }
  }

  /** The sum for the same client. */
  public ClientUsage plus(ClientUsage more) {
    return new ClientUsage(
        client,
        connections + more.connections,
        requests + more.requests,
        in + more.in,
        out + more.out);
  }
}
