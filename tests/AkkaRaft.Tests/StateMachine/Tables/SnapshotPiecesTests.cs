using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;
using AkkaRaft.Tests.StateMachine.Transactions;

namespace AkkaRaft.Tests.StateMachine.Tables;

public sealed class SnapshotPiecesTests : CodecTest
{
    [Fact]
    public async Task Messages_and_their_checksum_do_not_depend_on_where_the_pieces_end()
    {
        var leader = new BareLeader(new PayloadTypes(ActorSystem));
        leader.Run(() => Enumerable.Range(0, 70).Sum(i => (leader.Texts[i] = new string('x', i % 9)).Length));
        var bytes = leader.Snapshot();
        var stored = new StoredSnapshot(new SnapshotMeta(leader.Log[^1].Id, Configuration.Empty), bytes.Length,
            SnapshotChecksum.Of(bytes));

        for (var size = 1; size < 50; size++)
        {
            using var pieces = bytes.Chunk(size).Select(piece => new ReadOnlyMemory<byte>(piece)).GetEnumerator();
            var reader = SnapshotReader.Of(stored, pieces);
            for (var at = SnapshotFrames.LengthBytes; at <= bytes.Length;)
            {
                var message = await SnapshotLayout.ReadMessage(reader, "a message");
                bytes.AsSpan(at).StartsWith(message).ShouldBeTrue();
                at += message.Length + SnapshotFrames.LengthBytes;
            }

            await reader.RequireEnd();
        }
    }
}
