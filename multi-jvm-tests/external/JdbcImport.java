import akka.Done;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.japi.Creator;
import akka.pattern.Patterns;
import akka.persistence.AbstractPersistentActor;
import akka.persistence.SnapshotOffer;
import akka.persistence.jdbc.query.javadsl.JdbcReadJournal;
import akka.persistence.jdbc.testkit.javadsl.SchemaUtils;
import akka.persistence.query.PersistenceQuery;
import akka.stream.javadsl.Source;
import ch.qos.logback.classic.Level;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.persistence.JournalImport;
import dev.ritsem.tool.cli.output.LogOutput;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes histories to PostgreSQL, imports them twice, and prints what entities recover from each
 * journal: {@code POSTGRESQL_PORT BOOTSTRAP_SERVERS}.
 */
public final class JdbcImport {
  private static final List<String> IDS = List.of("whole", "long", "trimmed", "emptied");
  private static final String CONFIG =
      """
      database {
        profile = "slick.jdbc.PostgresProfile$"
        db { url = "jdbc:postgresql://127.0.0.1:%s/postgres", user = postgres, driver = org.postgresql.Driver }
      }
      jdbc-journal.slick = ${database}
      jdbc-snapshot-store.slick = ${database}
      jdbc-read-journal.slick = ${database}
      ritsem.client.bootstrap.servers = "%s"
      """;

  public static void main(String[] arguments) throws SQLException {
    LogOutput.toConsole(Level.WARN);
    var config = ConfigFactory.parseString(CONFIG.formatted(arguments[0], arguments[1]));
    ActorSystem system = ActorSystem.create("import", ConfigFactory.load(config));
    try {
      SchemaUtils.createIfNotExists(system).toCompletableFuture().join();
      for (String id : IDS) {
        run(system, id, false, entity -> entity.write(id.equals("long") ? 3_000 : 3));
      }
      run(system, "trimmed", false, entity -> entity.saveSnapshot("snapshot"));
      run(system, "trimmed", false, entity -> entity.deleteMessages(3));
      run(system, "trimmed", false, entity -> entity.write(2));
      run(system, "emptied", false, entity -> entity.deleteMessages(3));
      importAll(ids(arguments[0]), system);
      run(system, "whole", false, entity -> entity.write(1));
      importAll(ids(arguments[0]), system);
      for (String id : IDS) {
        System.out.println("jdbc " + run(system, id, false, Entity::describe));
        System.out.println("ritsem " + run(system, id, true, Entity::describe));
      }
    } finally {
      system.terminate();
    }
  }

  private static List<String> ids(String port) throws SQLException {
    List<String> ids = new ArrayList<>();
    String url = "jdbc:postgresql://127.0.0.1:%s/postgres?user=postgres".formatted(port);
    try (var database = DriverManager.getConnection(url);
        var rows =
            database
                .createStatement()
                .executeQuery("SELECT DISTINCT persistence_id FROM event_journal")) {
      while (rows.next()) {
        ids.add(rows.getString(1));
      }
    }
    return ids;
  }

  private static void importAll(List<String> ids, ActorSystem system) {
    JdbcReadJournal old =
        PersistenceQuery.get(system)
            .getReadJournalFor(JdbcReadJournal.class, JdbcReadJournal.Identifier());
    CompletionStage<Done> imported =
        Source.from(ids)
            .via(new JournalImport(old, "jdbc-journal", "jdbc-snapshot-store").flow(system))
            .runForeach(entity -> System.out.println(entity), system);
    imported.toCompletableFuture().join();
  }

  private static Object run(
      ActorSystem system, String id, boolean inRitsem, Consumer<Entity> action) {
    String prefix = inRitsem ? "ritsem.persistence." : "jdbc-";
    Creator<Entity> creator =
        () ->
            new Entity(id, action) {
              @Override
              public String journalPluginId() {
                return prefix + "journal";
              }

              @Override
              public String snapshotPluginId() {
                return prefix + "snapshot-store";
              }
            };
    ActorRef entity = system.actorOf(Props.create(Entity.class, creator));
    return Patterns.ask(entity, "run", Duration.ofMinutes(1)).toCompletableFuture().join();
  }

  public static class Entity extends AbstractPersistentActor {
    private final String id;
    private final Consumer<Entity> action;
    private final List<Object> state = new ArrayList<>();
    private ActorRef caller;

    Entity(String id, Consumer<Entity> action) {
      this.id = id;
      this.action = action;
    }

    void write(int events) {
      long last = lastSequenceNr();
      persistAll(
          IntStream.rangeClosed(1, events).mapToObj(i -> "e" + (last + i)).toList(), event -> {});
      defer("stored", stored -> caller.tell(stored, self()));
    }

    void describe() {
      caller.tell("%s at %s: %s".formatted(id, lastSequenceNr(), state), self());
    }

    @Override
    public String persistenceId() {
      return id;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> state.add(offer.snapshot()))
          .match(String.class, state::add)
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchEquals(
              "run",
              run -> {
                caller = sender();
                action.accept(this);
              })
          .matchAny(fromPlugin -> caller.tell(fromPlugin, self()))
          .build();
    }
  }
}
