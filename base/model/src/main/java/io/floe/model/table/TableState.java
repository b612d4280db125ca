package io.floe.model.table;

import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// All tables of a cluster.
public record TableState(PSortedMap<String, TableRecord> byName) {
  public static final TableState NONE = new TableState(TreePMap.empty());
}
