/// The Walrus text protocol on a node's log: the same commands, frames and texts, without its
/// losses. `docs/guides/from-walrus.md` says what a client can rely on.
///
/// ```
///   WalrusServer ─▶ WalrusConnection ─▶ CommandParser
///                        │
///                        ▼
///                   WalrusCommands
///                        │
///                        ▼
///                   WriterRoute ──here──▶ WriterRequestHandler ─▶ TopicCursor ─▶ CursorCore
///                        └──elsewhere──▶ (data plane) ──▶ WriterRequestHandler of that node
/// ```
@NullMarked
package io.floe.gateway.walrus;

import org.jspecify.annotations.NullMarked;
