package dev.ritsem.simulation;

/** One process of a machine, from its start to its end. */
record Life(Machine machine, int number) {
  static Life of(Machine machine) {
    return new Life(machine, machine.life());
  }

  boolean continues() {
    return machine.isAlive() && machine.life() == number;
  }
}
