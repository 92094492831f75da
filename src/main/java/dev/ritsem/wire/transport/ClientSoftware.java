package dev.ritsem.wire.transport;

/** How this client names itself to brokers (KIP-511). */
public final class ClientSoftware {
  public static final String NAME = "ritsem";
  public static final String VERSION = "1.0.0";

  private ClientSoftware() {}
}
