package io.floe.simulation.cluster;

/// A bug planted in the cores around a segment writer, to show that the checkers catch it.
enum WriterBug {
  NONE
}
