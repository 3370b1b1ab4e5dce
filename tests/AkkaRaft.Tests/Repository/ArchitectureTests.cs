using System.Text.RegularExpressions;
using ArchUnitNET.Domain;
using ArchUnitNET.Loader;
using ArchUnitNET.xUnit;
using static ArchUnitNET.Fluent.ArchRuleDefinition;

namespace AkkaRaft.Tests.Repository;

/// <summary>Enforces the layers of docs/internals/architecture.md on the compiled library.</summary>
public sealed partial class ArchitectureTests
{
    const string Source = "src/AkkaRaft";
    const string Root = "(root)";

    /// <summary>A folder may use only those before it, so there is no cycle between or within layers.</summary>
    static readonly string[][] Layers =
    [
        ["Collections", "Consensus", "Model"],
        ["Dispatch", "Settings", "Serialization", "Authorization"],
        ["Transport", "Storage", "Journals", "Backups"],
        ["StateMachine"],
        ["Metrics", "Client"],
        ["Diagnostics", "Node", Root, "Offline", "Archive"],
    ];

    /// <summary>The same for the folders of the node, down to the innermost. The node's own files come last.</summary>
    static readonly string[] NodeFolders =
    [
        "Host", "Recovery", "Context", "Autopilot", "Peers",
        "Replica/Storage", "Replica/Checks", "Replica/Deterministic", "Replica/Builds", "Replica/Backups",
        "Replica/Actions", "Replica/Machine",
        "Requests",
        "Leadership/Writes", "Leadership/Upgrades", "Leadership/Actions", "Leadership/Checks", "Leadership/Indexes",
        "Leadership/Projections", "Leadership",
        "Placement", "Lifecycle", "",
    ];

    /// <summary>Upward references that a released signature forces.</summary>
    static readonly string[] Forced = [];

    /// <summary>Internal types whose full names are in users' HOCON or in a released attribute.</summary>
    static readonly string[] NamedByUsers =
    [
        "AkkaRaft.Journals.JournalEvent", "AkkaRaft.Journals.SegmentJournal", "AkkaRaft.Protocol.IRaftWireMessage",
        "AkkaRaft.Sockets.SocketTransport", "AkkaRaft.Actions.ChangePositionConverter",
    ];

    /// <summary>The only types of the folders named Deterministic that code outside them may use.</summary>
    static readonly string[] DeterministicFacade =
    [
        nameof(DeterministicReplica), nameof(OutputGate), nameof(CommandApplier),
        // What CommandApplier returns and throws.
        nameof(CommandReport), nameof(ThrownCommand), nameof(ReplayRequiredException),
    ];

    static readonly Architecture Library = new ArchLoader().LoadAssembly(typeof(Raft).Assembly).Build();

    /// <summary>Public types share one namespace, so a type's folder comes from its source file.</summary>
    static readonly List<SourceFile> Files = [.. RepositoryRoot.Files(Source, "*.cs").Select(SourceFile.Read)];

    static readonly Dictionary<string, string> FolderByType = Files
        .SelectMany(file => file.Types.Select(type => KeyValuePair.Create(type, file.Folder))).Distinct()
        .ToDictionary();

    static readonly Dictionary<string, string> NodeFolderByType = Files.Where(file => file.Folder == "Node")
        .SelectMany(file => file.Types.Select(type => KeyValuePair.Create(type, file.Subfolder))).ToDictionary();

    [Fact]
    public void Every_folder_is_in_a_layer() =>
        Files.Select(file => file.Folder).Distinct().ShouldBe(Layers.SelectMany(layer => layer), ignoreOrder: true);

    [Fact]
    public void A_folder_uses_only_folders_below_it() =>
        UpwardReferences([.. Layers.SelectMany(layer => layer)], FolderByType).ShouldBe(Forced, ignoreOrder: true);

    [Fact]
    public void The_folders_of_the_node_form_no_cycle()
    {
        NodeFolderByType.Values.Distinct().ShouldBe(NodeFolders, ignoreOrder: true);

        UpwardReferences([.. NodeFolders], NodeFolderByType).ShouldBeEmpty();
    }

    [Fact]
    public void One_class_of_the_node_begins_transfers_and_one_decides_on_them()
    {
        NodeFilesWith($"new {nameof(TransferLeadership)}(").ShouldBe([nameof(TransferRequests)]);
        NodeFilesWith($".{nameof(TransferRequests.BeginByItself)}(").ShouldBe([nameof(LeaderPlacement)]);
    }

    /// <summary>The compiler moves such bodies into generated types, which a loader may skip.</summary>
    [Fact]
    public void References_in_lambdas_iterators_and_async_methods_are_found()
    {
        var tests = new ArchLoader().LoadNamespacesWithinAssembly(typeof(Hidden).Assembly, typeof(Hidden).Namespace!);

        var used = tests.Build().Types.Single(type => type.Name == nameof(Hidden)).Dependencies;

        new[] { nameof(Uri), nameof(Version), nameof(Random) }.ShouldBeSubsetOf(used.Select(one => one.Target.Name));
    }

    [Fact]
    public void The_wrong_order_of_two_folders_is_reported() =>
        UpwardReferences(["Node", "Consensus"], FolderByType).ShouldContain("ActiveNode -> RaftCore");

    [Fact]
    public void A_namespace_is_that_of_its_folder_unless_users_name_it() => Files
        .Where(file => !file.HasPublicType && !file.Types.Intersect(NamedByUsers).Any())
        .Where(file => file.Namespace != "AkkaRaft" && !file.IsInNamespaceOfFolder)
        .Select(file => file.Path).ShouldBeEmpty();

    [Fact]
    public void What_serves_only_deterministic_machines_is_used_through_its_facade()
    {
        var hidden = Files.Where(file => file.IsDeterministic).SelectMany(file => file.Types).ToHashSet();

        var used = Library.Types.Where(type => !hidden.Contains(OutermostOf(type)))
            .SelectMany(type => type.Dependencies).Select(one => OutermostOf(one.Target)).Where(hidden.Contains);

        used.Select(name => name.Split('.')[^1]).Distinct().ShouldBe(DeterministicFacade, ignoreOrder: true);
    }

    [Theory, InlineData("A write"), InlineData("A linearizable read")]
    public void The_path_of_a_transactional_request_has_no_file_for_deterministic_machines(string section)
    {
        var page = RepositoryRoot.Read("docs/internals/architecture.md");
        var path = page.Split($"\n## {section}\n")[1].Split("\n#")[0];

        var files = Files.FindAll(file => path.Contains($" {Path.GetFileName(file.Path)}", StringComparison.Ordinal));

        files.Count.ShouldBeGreaterThan(10);
        files.Where(file => file.IsDeterministic).ShouldBeEmpty();
    }

    [Fact]
    public void The_consensus_core_and_the_appliers_use_nothing_of_Akka() => Types().That()
        .FollowCustomPredicate(type => FolderOf(type) == "Consensus"
            || type.Name is nameof(EntryApplier) or nameof(TransactionApplier) or nameof(CommandApplier), "are pure")
        .Should().FollowCustomCondition(
            type => !type.Dependencies.Any(used => used.Target.FullName.StartsWith("Akka.", StringComparison.Ordinal)),
            "use nothing of Akka", "uses Akka")
        .Check(Library);

    static IEnumerable<string> UpwardReferences(List<string?> order, Dictionary<string, string> folders) => (
        from type in Library.Types
        let own = order.IndexOf(folders.GetValueOrDefault(OutermostOf(type)))
        where own >= 0
        from used in type.Dependencies
        where order.IndexOf(folders.GetValueOrDefault(OutermostOf(used.Target))) > own
        select $"{type.Name} -> {used.Target.Name}").Distinct();

    static IEnumerable<string> NodeFilesWith(string code) => Files
        .Where(file => file.Folder == "Node" && RepositoryRoot.Read(file.Path).Contains(code, StringComparison.Ordinal))
        .Select(file => Path.GetFileNameWithoutExtension(file.Path));

    // A nested or generic type is in the folder of its outermost type.
    static string FolderOf(IType type) => FolderByType.GetValueOrDefault(OutermostOf(type), "");

    static string OutermostOf(IType type) => type.FullName.Split('+', '/', '`')[0];

    sealed partial record SourceFile(string Path, string Namespace, string[] Types, bool HasPublicType)
    {
        string[] Folders => Path[(Source.Length + 1)..].Split('/')[..^1];

        public string Folder => Folders.FirstOrDefault() ?? Root;

        public string Subfolder => string.Join('/', Folders.Skip(1));

        public bool IsDeterministic => Folders.Contains("Deterministic");

        /// <summary>That of the top-level folder, or of a subfolder on the way to the file.</summary>
        public bool IsInNamespaceOfFolder =>
            $"AkkaRaft.{string.Join('.', Folders)}.".StartsWith($"{Namespace}.", StringComparison.Ordinal);

        public static SourceFile Read(string path)
        {
            var text = RepositoryRoot.Read(path);
            var space = NamespaceName().Match(text).Value;
            var types = TopLevelType().Matches(text);
            return new SourceFile(path, space,
                [.. types.Select(type => $"{space}.{type.Groups["name"]}".TrimStart('.'))],
                types.Any(type => type.Value.StartsWith("public", StringComparison.Ordinal)));
        }

        [GeneratedRegex(@"(?<=^namespace )[\w.]+", RegexOptions.Multiline)]
        private static partial Regex NamespaceName();

        [GeneratedRegex(
            @"^(public|internal)( [a-z]+)* (class|struct|record|interface|enum|delegate \S+) (?<name>\w+)",
            RegexOptions.Multiline)]
        private static partial Regex TopLevelType();
    }
}

internal static class Hidden
{
    public static Func<object> Lambda() => () => new Uri("urn:a");

    public static IEnumerable<object> Iterator()
    {
        yield return new Version();
    }

    public static async Task<object> Async()
    {
        await Task.Yield();
        return new Random();
    }
}
