package io.floe.schemas.json;

import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.json.PatternParser.Anchor;
import io.floe.schemas.json.PatternParser.Choice;
import io.floe.schemas.json.PatternParser.Group;
import io.floe.schemas.json.PatternParser.Look;
import io.floe.schemas.json.PatternParser.One;
import io.floe.schemas.json.PatternParser.Reference;
import io.floe.schemas.json.PatternParser.Repeat;
import io.floe.schemas.json.PatternParser.Sequence;
import io.floe.schemas.json.PatternParser.Term;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// A backtracking matcher with JavaScript's semantics, which reports all its work and keeps its
/// choices in an array. `java.util.regex` recurses for each repetition of a group, and so overflows
/// the thread's stack on a text of a few thousand characters.
///
/// A pattern becomes a graph of [Step]s. Each step moves the position and names the next step, or
/// fails. A failure resumes the newest choice on the trail, whose entries are pairs:
///
/// ```
///   step, position      a choice: go on with that step at that position
///   ~register, value    restore the register
/// ```
///
/// Registers hold the bounds of groups and the state of repetitions.
///
/// A loop is not tried twice at one position if the outcome depends on nothing else. That keeps
/// common patterns such as `^(\w+ ?)*$` from taking exponential time on a text that they refuse.
///
/// Thread-safety: none. Source: ECMA-262, "Pattern Semantics".
final class JavaScriptPattern {
  private static final int FAIL = -1;
  private static final int MATCH = -2;
  private static final int UNSET = -1;

  /// 64 MiB, which is enough for a million repetitions of a group with alternatives.
  private static final int TRAIL_MAX = 1 << 24;

  private static final int TRAIL_MIN = 64;

  /// Bits for 16 MiB. A search that would need more goes without [#tried].
  private static final int TRIED_MAX = 1 << 27;

  @FunctionalInterface
  private interface Step {
    /// Returns the next step's number, [#FAIL] or [#MATCH].
    int run();
  }

  private final List<Step> steps = new ArrayList<>();

  /// The first of each group's three registers: its start, its end, and where it was entered.
  private final Map<Integer, Integer> groups = new HashMap<>();

  private final IntConsumer work;
  private final int first;
  private final boolean isAnchored;
  private final int[] registers;
  private int registerCount;
  private int loopCount;

  /// The lookarounds and counted loops around the term that is being compiled.
  private int contextDepth;

  private String text = "";
  private int at;
  private int[] trail = new int[TRAIL_MIN];
  private int trailSize;

  /// A bit for each position and loop.
  private @Nullable BitSet tried;

  /// @param work is told of each amount of work, in characters, and throws to end the search
  JavaScriptPattern(Term root, IntConsumer work) {
    this.work = work;
    first = compile(root, MATCH, false);
    registers = new int[registerCount];
    isAnchored =
        root instanceof Sequence(List<Term> terms)
            && !terms.isEmpty()
            && terms.getFirst() == Anchor.START;
  }

  /// Errors: [InvalidValue] if the search needs too much memory.
  boolean occursIn(String subject) {
    text = subject;
    work.accept(registers.length);
    Arrays.fill(registers, UNSET);
    long bits = loopCount * (text.length() + 1L);
    if (bits > 0 && bits <= TRIED_MAX && groups.isEmpty()) {
      work.accept((int) (bits / Long.SIZE));
      tried = new BitSet((int) bits);
    }
    try {
      for (int start = 0; ; start += Character.charCount(text.codePointAt(start))) {
        at = start;
        if (matchesFrom(first)) {
          return true;
        } else if (isAnchored || start == text.length()) {
          return false;
        }
      }
    } finally {
      text = "";
      tried = null;
      trailSize = 0;
      if (trail.length > TRAIL_MIN) {
        trail = new int[TRAIL_MIN];
      }
    }
  }

  /// After a failure, the registers and the trail are as they were.
  private boolean matchesFrom(int start) {
    int base = trailSize;
    int step = start;
    while (step != MATCH) {
      if (step != FAIL) {
        work.accept(1);
        step = steps.get(step).run();
      } else if (trailSize == base) {
        return false;
      } else {
        trailSize -= 2;
        if (trail[trailSize] < 0) {
          registers[~trail[trailSize]] = trail[trailSize + 1];
        } else {
          // The step that made the choice has paid for this one.
          at = trail[trailSize + 1];
          step = steps.get(trail[trailSize]).run();
        }
      }
    }
    return true;
  }

  /// Returns the first step of a term.
  ///
  /// @param isBackward whether the term is in a lookbehind, which reads from right to left
  private int compile(Term term, int next, boolean isBackward) {
    return switch (term) {
      case One(CodePoints set) -> add(() -> read(set, isBackward) ? next : FAIL);
      case Anchor anchor -> add(() -> isAt(anchor) ? next : FAIL);
      case Sequence(List<Term> terms) -> {
        int step = next;
        for (Term each : isBackward ? terms : terms.reversed()) {
          step = compile(each, step, isBackward);
        }
        yield step;
      }
      case Choice(List<Term> options) -> {
        int step = compile(options.getLast(), next, isBackward);
        for (Term option : options.reversed().subList(1, options.size())) {
          int preferred = compile(option, next, isBackward);
          int other = resumable(step);
          step = add(() -> choose(preferred, other));
        }
        yield step;
      }
      case Group group -> group(group, next, isBackward);
      case Reference(int group) -> {
        int bounds = registersOf(group);
        yield add(() -> readAgain(bounds, isBackward) ? next : FAIL);
      }
      case Look look -> look(look, next);
      case Repeat repeat ->
          repeat.isGreedy() && repeat.body() instanceof One(CodePoints set)
              ? greedyRun(repeat, set, next, isBackward)
              : loop(repeat, resumable(next), isBackward);
    };
  }

  private int group(Group group, int next, boolean isBackward) {
    int bounds = registersOf(group.number());
    int close =
        add(
            () -> {
              set(bounds, Math.min(at, registers[bounds + 2]));
              set(bounds + 1, Math.max(at, registers[bounds + 2]));
              return next;
            });
    int body = compile(group.body(), close, isBackward);
    return add(
        () -> {
          set(bounds + 2, at);
          return body;
        });
  }

  private int look(Look look, int next) {
    contextDepth++;
    int body = compile(look.body(), MATCH, look.isBehind());
    contextDepth--;
    return add(
        () -> {
          int start = at;
          int base = trailSize;
          boolean isFound = matchesFrom(body);
          at = start;
          dropChoicesAbove(base);
          return isFound == look.isNegative() ? FAIL : next;
        });
  }

  /// Reads as many characters of a set as it can, and gives them back one by one.
  private int greedyRun(Repeat repeat, CodePoints set, int next, boolean isBackward) {
    int shortest = registerCount++;
    int giveBack = steps.size();
    steps.add(
        () -> {
          at = text.offsetByCodePoints(at, isBackward ? 1 : -1);
          return at == registers[shortest] ? next : choose(next, giveBack);
        });
    return add(
        () -> {
          int count = 0;
          for (; count < repeat.min(); count++) {
            work.accept(1);
            if (!read(set, isBackward)) {
              return FAIL;
            }
          }
          int least = at;
          while (count < repeat.max() && read(set, isBackward)) {
            work.accept(1);
            count++;
          }
          if (at == least) {
            return next;
          }
          set(shortest, least);
          return choose(next, giveBack);
        });
  }

  private int loop(Repeat repeat, int next, boolean isBackward) {
    int count = registerCount++;
    int entered = registerCount++;
    int head = add(() -> FAIL);
    int tail =
        add(
            () -> {
              boolean isOptional = registers[count] >= repeat.min();
              if (isOptional && at == registers[entered]) {
                return FAIL;
              }
              if (!isOptional || repeat.max() != PatternParser.UNBOUNDED) {
                set(count, registers[count] + 1);
              }
              return head;
            });
    boolean isUnbounded = repeat.max() == PatternParser.UNBOUNDED;
    int loop = isUnbounded && contextDepth == 0 ? loopCount++ : UNSET;
    int outerDepth = contextDepth;
    if (repeat.min() > 1 || (repeat.max() > 1 && !isUnbounded)) {
      contextDepth++;
    }
    int body = compile(repeat.body(), tail, isBackward);
    contextDepth = outerDepth;
    work.accept(repeat.endGroup() - repeat.firstGroup());
    int[] inner = new int[repeat.endGroup() - repeat.firstGroup()];
    Arrays.setAll(inner, index -> registersOf(repeat.firstGroup() + index));
    int enter =
        add(
            () -> {
              set(entered, at);
              work.accept(inner.length);
              for (int bounds : inner) {
                set(bounds, UNSET);
              }
              return body;
            });
    steps.set(
        head,
        () -> {
          if (registers[count] < repeat.min()) {
            return enter;
          } else if (registers[count] == repeat.max()) {
            return next;
          } else if (loop != UNSET && tried != null) {
            if (tried.get(at * loopCount + loop)) {
              return FAIL;
            }
            tried.set(at * loopCount + loop);
          }
          return repeat.isGreedy() ? choose(enter, next) : choose(next, enter);
        });
    return add(
        () -> {
          set(count, 0);
          return head;
        });
  }

  private int add(Step step) {
    steps.add(step);
    return steps.size() - 1;
  }

  /// On the trail, a negative number is a register.
  private int resumable(int step) {
    return step == MATCH ? add(() -> MATCH) : step;
  }

  private int registersOf(int group) {
    return groups.computeIfAbsent(
        group,
        _ -> {
          registerCount += 3;
          return registerCount - 3;
        });
  }

  private boolean read(CodePoints set, boolean isBackward) {
    if (at == (isBackward ? 0 : text.length())) {
      return false;
    }
    work.accept(set.cost() - 1);
    int c = isBackward ? text.codePointBefore(at) : text.codePointAt(at);
    if (!set.test().test(c)) {
      return false;
    }
    at += isBackward ? -Character.charCount(c) : Character.charCount(c);
    return true;
  }

  /// A reference to a group that has not matched reads nothing, and succeeds.
  private boolean readAgain(int bounds, boolean isBackward) {
    if (registers[bounds] == UNSET) {
      return true;
    }
    int length = registers[bounds + 1] - registers[bounds];
    int from = isBackward ? at - length : at;
    int end = isBackward ? from : from + length;
    if (end < 0 || end > text.length()) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      work.accept(1);
      if (text.charAt(from + i) != text.charAt(registers[bounds] + i)) {
        return false;
      }
    }
    at = end;
    // A lone surrogate is not half of a pair.
    return at == 0 || text.codePointAt(at - 1) <= Character.MAX_VALUE;
  }

  private boolean isAt(Anchor anchor) {
    return switch (anchor) {
      case START -> at == 0;
      case END -> at == text.length();
      case BOUNDARY -> isWordAt(at - 1) != isWordAt(at);
      case NO_BOUNDARY -> isWordAt(at - 1) == isWordAt(at);
    };
  }

  private boolean isWordAt(int index) {
    return index >= 0 && index < text.length() && CodePoints.isWord(text.charAt(index));
  }

  private int choose(int preferred, int other) {
    push(other, at);
    return preferred;
  }

  private void set(int register, int value) {
    if (registers[register] != value) {
      push(~register, registers[register]);
      registers[register] = value;
    }
  }

  private void push(int key, int value) {
    if (trailSize == trail.length) {
      if (trailSize == TRAIL_MAX) {
        throw new InvalidValue("a pattern is too complex to evaluate for a text of this length");
      }
      trail = Arrays.copyOf(trail, 2 * trailSize);
    }
    trail[trailSize++] = key;
    trail[trailSize++] = value;
  }

  /// A lookaround is never resumed, but a later failure must still restore its groups.
  private void dropChoicesAbove(int base) {
    work.accept((trailSize - base) / 2);
    int kept = base;
    for (int i = base; i < trailSize; i += 2) {
      if (trail[i] < 0) {
        trail[kept++] = trail[i];
        trail[kept++] = trail[i + 1];
      }
    }
    trailSize = kept;
  }
}
