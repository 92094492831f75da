package dev.ritsem.tool.plan;

import dev.ritsem.tool.plan.Change.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Compares the schemas of files with those of the cluster's registry. */
final class SchemaComparison {
  private final Planner planner;
  private final @Nullable Map<String, PresentSubject> present;

  SchemaComparison(Planner planner, PresentCluster present) {
    this.planner = planner;
    this.present = present.subjects();
  }

  void compare(SortedMap<String, WantedSchema> wanted) {
    if (present == null) {
      planner.notice("Not compared: schemas, because this cluster has no built-in schema registry");
      return;
    }
    SchemaGraph files = new SchemaGraph(wanted);
    Set<WantedVersion> missing = new HashSet<>();
    for (WantedSchema schema : wanted.values()) {
      int registered = present.getOrDefault(schema.subject(), PresentSubject.NONE).registered();
      missing.addAll(schema.versions().subList(registered, schema.versions().size()));
    }
    for (WantedSchema schema : wanted.values()) {
      String subject = schema.subject();
      PresentSubject now = present.getOrDefault(subject, PresentSubject.NONE);
      String level = schema.compatibility();
      if (level != null && !level.equals(now.compatibility())) {
        planner.add(
            new Change(
                Step.CHANGE_COMPATIBILITY,
                0,
                subject,
                List.of(new ValueDifference("compatibilityLevel", now.compatibility(), level)),
                Set.of(),
                null,
                schema.place(),
                cluster -> cluster.setCompatibility(subject, level)));
      }
      for (WantedVersion version : schema.versions()) {
        if (missing.contains(version)) {
          boolean isRestored = !now.exists() && version.number() != null;
          register(
              schema,
              new NewSchema(
                  version,
                  files,
                  level,
                  isRestored,
                  files.used(version).stream().noneMatch(missing::contains)),
              now);
        }
      }
    }
  }

  private void register(WantedSchema schema, NewSchema added, PresentSubject now) {
    Integer number = added.version().number();
    planner.add(
        new Change(
            Step.REGISTER_SCHEMA,
            added.files().depth(added.version()),
            schema.subject(),
            schema.versions().size() > 1 && number != null
                ? List.of(new ValueDifference("version", null, number.toString()))
                : List.of(),
            Set.of(),
            added.isCheckable() || !now.exists()
                ? null
                : "compatibility is checked only after the referenced schemas are registered",
            schema.place(),
            cluster -> cluster.registerSchema(added)));
  }
}
