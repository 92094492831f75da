package dev.ritsem.broker.backup;

/** An object of a backup is missing, incomplete or altered. */
public final class DamagedObject extends BackupException {
  private static final long serialVersionUID = 1L;

  /**
   * @param what completes a sentence about the object
   */
  public DamagedObject(String name, String what) {
    super("%s %s".formatted(name, what));
  }

  DamagedObject(String name, String what, Throwable cause) {
    super("%s %s".formatted(name, what), cause);
  }
}
