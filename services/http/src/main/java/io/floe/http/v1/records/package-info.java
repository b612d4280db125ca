/// The routes for partitions and their records.
///
/// The node that receives a request validates it, sends one request to each leader that is
/// involved, and merges the responses. It treats itself like any other leader.
@NullMarked
package io.floe.http.v1.records;

import org.jspecify.annotations.NullMarked;
