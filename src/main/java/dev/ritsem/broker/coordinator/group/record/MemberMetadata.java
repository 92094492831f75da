package dev.ritsem.broker.coordinator.group.record;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The main record of a member in a group with epochs. Its client chooses most of the content. */
public interface MemberMetadata {
  /** The objects of a member, with its assignments and timers. */
  int MEMBER_BYTES = 1024;

  /** The objects of a text. */
  int TEXT_BYTES = 48;

  String memberId();

  /** The id of a static member; null for others. */
  default @Nullable String instanceId() {
    return null;
  }

  /** About what the member needs in the heap. */
  long heapBytes();

  /** About what some texts need in the heap. */
  static long bytesOf(Collection<String> texts) {
    long bytes = 0;
    for (String text : texts) {
      bytes += TEXT_BYTES + text.length();
    }
    return bytes;
  }

  /** The same for texts that may be missing. */
  static long bytesOf(@Nullable String... texts) {
    long bytes = 0;
    for (String text : texts) {
      bytes += text == null ? 0 : TEXT_BYTES + text.length();
    }
    return bytes;
  }
}
