package io.floe.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.floe.schemas.format.MessageIndexes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// The places of maps' entries among nested messages. See [MessageIndexes].
final class MapEntries {
  private MapEntries() {}

  static boolean isEntry(Descriptor message) {
    return message.getOptions().getMapEntry();
  }

  static MessageIndexes indexes(ProtoCompiler.Compiled compiled) {
    List<Descriptor> messages = ProtoImports.messages(compiled.file());
    return new MessageIndexes(
        indexes(messages, each -> !compiled.impliedEntries().contains(each.getFullName())),
        indexes(messages, _ -> true),
        indexes(messages, each -> !isEntry(each)));
  }

  private static List<Integer> indexes(List<Descriptor> messages, Predicate<Descriptor> isCounted) {
    List<Integer> indexes = new ArrayList<>();
    for (Descriptor owner : messages) {
      List<Descriptor> counted = owner.getNestedTypes().stream().filter(isCounted).toList();
      IntStream.range(0, counted.size())
          .filter(i -> !isEntry(counted.get(i)))
          .forEach(indexes::add);
    }
    return List.copyOf(indexes);
  }

  /// The descriptor in which each declared message has its index in the text.
  static FileDescriptor impliedLast(ProtoCompiler.Compiled compiled)
      throws DescriptorValidationException {
    FileDescriptor file = compiled.file();
    FileDescriptorProto.Builder proto = file.toProto().toBuilder().clearMessageType();
    file.getMessageTypes()
        .forEach(each -> proto.addMessageType(impliedLast(each, compiled.impliedEntries())));
    return FileDescriptor.buildFrom(
        proto.build(), file.getDependencies().toArray(FileDescriptor[]::new));
  }

  private static DescriptorProto impliedLast(Descriptor message, Set<String> implied) {
    DescriptorProto.Builder proto = message.toProto().toBuilder().clearNestedType();
    message.getNestedTypes().stream()
        .sorted(Comparator.comparing(each -> implied.contains(each.getFullName())))
        .forEach(each -> proto.addNestedType(impliedLast(each, implied)));
    return proto.build();
  }
}
