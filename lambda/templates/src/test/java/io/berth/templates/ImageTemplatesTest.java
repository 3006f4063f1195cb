package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.packaging.ImageConfig;
import io.berth.templates.project.Templates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageTemplatesTest {
    private static final Path HERE = Path.of("").toAbsolutePath();

    @TempDir private Path dir;

    private static CodeSpec.Image imageOf(final Application plan, final int function) {
        return (CodeSpec.Image) plan.functions().get(function).code();
    }

    @Test
    void shouldReadTheImagesOfSamAndTheCdk() {
        final Application plan =
                Plans.read(
                        """
                Globals: {Function: {Runtime: dotnet8}}
                Resources:
                  Built:
                    Type: AWS::Serverless::Function
                    Properties:
                      PackageType: Image
                      ImageUri: built:v1
                      Architectures: [arm64]
                      ImageConfig: {Command: [app.other], EntryPoint: [run, 1], WorkingDirectory: /srv}
                    Metadata:
                      SamResourceId: Built
                      DockerContext: ./api
                      Dockerfile: docker\\Prod
                      DockerTag: v1
                      DockerBuildTarget: final
                      DockerBuildArgs: {B: !Ref AWS::StackName, A: 1}
                  Asset:
                    Type: AWS::Lambda::Function
                    Properties: {PackageType: Image, Code: {ImageUri: r.test/assets:1}}
                    Metadata: {aws:asset:path: asset.1, aws:asset:dockerfile-path: Dockerfile}
                  Pushed:
                    Type: AWS::Serverless::Function
                    Properties: {ImageUri: r.test/app:1}
                    Metadata: {SamResourceId: Pushed, DockerContext: .}
                  Saved:
                    Type: AWS::Lambda::Function
                    Properties: {Code: {ImageUri: out/app.tar}}
                """);
        assertTrue(plan.isComplete(), plan::toString);
        assertEquals(
                new CodeSpec.Image(
                        plan.functions().get(0).position(),
                        "built:v1",
                        "arm64",
                        new CodeSpec.Dockerfile(
                                HERE.resolve("api"),
                                HERE.resolve("api/docker/Prod"),
                                List.of("--build-arg=A=1", "--build-arg=B=shop", "--target=final")),
                        null),
                imageOf(plan, 0));
        assertEquals(
                new ImageConfig(List.of("run", "1"), List.of("app.other"), "/srv"),
                plan.functions().get(0).imageConfig());
        assertEquals(HERE.resolve("asset.1/Dockerfile"), imageOf(plan, 1).dockerfile().file());
        assertEquals("r.test/app:1", imageOf(plan, 2).uri());
        assertEquals(HERE.resolve("out/app.tar"), imageOf(plan, 3).archive());
    }

    @Test
    void shouldDeployTheRestWhileTheNameOfAnImageIsMissing() {
        final String template =
                "Parameters: {Uri: {Type: String}}\n"
                        + Plans.FUNCTION
                        + "  Big: {Type: AWS::Serverless::Function, Properties: {ImageUri: !Ref Uri}}";
        final Application plan = Plans.read(template);
        assertEquals(List.of(), plan.missing());
        assertEquals(List.of("Big (AWS::Serverless::Function)"), Plans.omitted(plan, true));
        assertTrue(plan.omissions().get(0).reason().contains("--parameter Uri=VALUE"));
        assertEquals("r.test/big", imageOf(Plans.read(template, "Uri=r.test/big"), 1).uri());
    }

    @Test
    void shouldReadTheImagesOfAServerlessFile() throws IOException {
        final Application plan =
                Templates.read(
                        Files.writeString(
                                dir.resolve("serverless.yml"),
                                """
                service: shop
                provider:
                  name: aws
                  runtime: python3.12
                  ecr:
                    scanOnPush: true
                    images:
                      full: {path: api, file: Prod, buildArgs: {STAGE: '${sls:stage}'}, buildOptions: [--target, final], platform: linux/amd64}
                      short: ./
                      remote: {uri: r.test/app:1}
                      unused: ./other
                functions:
                  a: {image: {name: full, command: app.other, entryPoint: [run], workingDirectory: /srv}}
                  b: {image: short}
                  c: {image: remote}
                  d: {image: r.test/app:2}
                  e: {image: {uri: r.test/app:3}}
                  f: {image: shrot}
                  g: {image: '${env:IMAGE}'}
                """),
                        Plans.inputs("shop"));
        assertEquals(
                new CodeSpec.Dockerfile(
                        dir.resolve("api"),
                        dir.resolve("api/Prod"),
                        List.of("--build-arg=STAGE=dev", "--target", "final")),
                imageOf(plan, 0).dockerfile());
        assertEquals(
                new ImageConfig(List.of("run"), List.of("app.other"), "/srv"),
                plan.functions().get(0).imageConfig());
        assertEquals(dir.resolve("Dockerfile"), imageOf(plan, 1).dockerfile().file());
        assertEquals(
                List.of("r.test/app:1", "r.test/app:2", "r.test/app:3"),
                Stream.of(2, 3, 4).map(index -> imageOf(plan, index).uri()).toList());
        assertEquals(List.of(), plan.missing());
        assertEquals(
                List.of(
                        "functions.f.image",
                        "FLambdaFunction (AWS::Lambda::Function)",
                        "functions.g.image",
                        "GLambdaFunction (AWS::Lambda::Function)"),
                Plans.omitted(plan, true));
    }
}
