package dev.ritsem.service;

import dev.ritsem.base.config.SettingsCatalogue;
import java.util.List;

/**
 * A part of a node that uses the cluster as a client does. It runs only if the node serves HTTP.
 */
public interface Service {
  /** The service's settings, as sections of the reference file. */
  List<SettingsCatalogue.Section> settings();

  /** Registers the service's paths, before the node serves clients. Called once; does not block. */
  void start(ServiceContext node);
}
