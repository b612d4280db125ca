package io.floe.compatibility;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/// Floe's part of the compile class path of a program that depends on one artifact.
///
/// The tests' own class path would not do: it has every module, so it would hide a class that moved
/// to a module which the artifact's users do not get.
final class ArtifactClassPath {
  private static final String INHERITED_DEPENDENCIES =
      "/project/dependencies/dependency"
          + "[(not(scope) or scope='compile') and not(optional='true')]/artifactId";

  private record Module(Path classes, List<String> dependencies) {}

  private final Map<String, Module> modules = new HashMap<>();

  ArtifactClassPath(Path checkout) throws IOException {
    for (String name : select(checkout.resolve("pom.xml"), "/project/modules/module")) {
      Path pom = checkout.resolve(name).resolve("pom.xml");
      modules.put(
          select(pom, "/project/artifactId").getFirst(),
          new Module(pom.resolveSibling("target/classes"), select(pom, INHERITED_DEPENDENCIES)));
    }
  }

  /// The class directories of the artifact and of its transitive dependencies.
  Set<Path> of(String artifact) {
    Module module = modules.get(artifact);
    if (module == null) {
      throw new AssertionError("no module builds the artifact " + artifact);
    }
    Set<Path> directories = new LinkedHashSet<>(List.of(module.classes()));
    for (String dependency : module.dependencies()) {
      if (modules.containsKey(dependency)) {
        directories.addAll(of(dependency));
      }
    }
    return directories;
  }

  private static List<String> select(Path pom, String expression) throws IOException {
    try {
      Document document =
          DocumentBuilderFactory.newDefaultInstance().newDocumentBuilder().parse(pom.toFile());
      NodeList nodes =
          (NodeList)
              XPathFactory.newDefaultInstance()
                  .newXPath()
                  .evaluate(expression, document, XPathConstants.NODESET);
      List<String> texts = new ArrayList<>();
      for (int i = 0; i < nodes.getLength(); i++) {
        texts.add(nodes.item(i).getTextContent().strip());
      }
      return texts;
    } catch (ParserConfigurationException | SAXException | XPathExpressionException e) {
      throw new IOException("cannot read " + pom, e);
    }
  }
}
