package io.floe.testsupport.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.raft.core.DurableState;
import io.floe.consensus.raft.core.GroupId;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.core.RaftSettings;
import io.floe.consensus.raft.core.RaftTrace;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RaftTraceWriterTest {
  private static final MemberId ONE = new MemberId(new NodeId(1), new StoreIncarnation(0xa));
  private static final MemberId TWO = new MemberId(new NodeId(2), new StoreIncarnation(0xb));

  @Test
  void writesEachKindOfLine() {
    DurableState disk = new DurableState();
    DurableState.founding(Membership.ofVoters(List.of(ONE, TWO))).forEach(disk::apply);
    GroupId group = new GroupId(new UUID(0, 1));
    RaftCore core = new RaftCore(group, ONE, RaftSettings.DEFAULT, disk, 1, RaftTrace.NONE);
    List<String> lines = new ArrayList<>();
    RaftTraceWriter writer = new RaftTraceWriter(line -> lines.add(line.toString()));

    writer.founded(List.of(ONE, TWO));
    writer.restarted(core);
    writer.happened(RaftTrace.Action.APPLY, core);
    writer.happened(RaftTrace.Action.CHANGE_MEMBERSHIP, core);
    writer.persisted(core, writer.lastLine());
    writer.askedRead(core, 5);
    writer.servedRead(core, 5, 1);
    writer.wiped(TWO);

    assertThat(String.join("\n", lines))
        .isEqualTo(
            """
            {"format":"floe-raft-trace/1","founders":["1/a","2/b"],"late":["2/b"]}
            {"seq":2,"node":"1/a","action":"RESTART",STATE}
            {"seq":3,"node":"1/a","action":"APPLY",STATE}
            {"seq":4,"node":"1/a","action":"CHANGE_MEMBERSHIP",STATE,"voters":["1/a","2/b"],"observers":[]}
            {"seq":5,"node":"1/a","action":"PERSISTED",STATE,"upTo":4}
            {"seq":6,"node":"1/a","action":"ASK_READ",STATE,"read":"1.5"}
            {"seq":7,"node":"1/a","action":"SERVE_READ",STATE,"read":"1.5","index":1}
            {"seq":8,"node":"2/b","action":"WIPE","role":"FOLLOWER","term":0,"vote":null,\
            "lastIndex":0,"lastTerm":0,"commit":0,"snapshot":0}\
            """
                .replace(
                    "STATE",
                    """
                    "role":"FOLLOWER","term":1,"vote":null,"lastIndex":1,"lastTerm":1,\
                    "commit":0,"snapshot":0\
                    """));
  }
}
