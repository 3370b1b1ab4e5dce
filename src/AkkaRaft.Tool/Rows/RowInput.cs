using System.Buffers;
using System.CommandLine;
using AkkaRaft.Model;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tool;

/// <summary>The options with which <c>row import</c> and <c>row patch</c> get their table and their lines.</summary>
internal sealed class RowInput
{
    /// <summary>A batch fits into one message, and takes the leader a few milliseconds.</summary>
    const int BatchBytes = 48 * 1024;

    /// <summary>A line's request also has the table's name.</summary>
    public const int MaxBytes = RowEditFormat.MaxBytes - 1024;

    // A byte that is not UTF-8 becomes U+0001, which no JSON has. Unlike an exception, that tells its line.
    static readonly Encoding Utf8 =
        Encoding.GetEncoding("utf-8", EncoderFallback.ReplacementFallback, new DecoderReplacementFallback("\u0001"));

    readonly Option<string> _table = new("--table") { Description = "The table.", HelpName = "NAME", Required = true };

    readonly Option<FileInfo?> _file = new("--file")
    {
        Description = "One JSON object on each line, as sql --json or state --json print them. [default: stdin]",
        HelpName = "FILE",
    };

    /// <summary>The leader's answer to a batch.</summary>
    /// <exception cref="ArgumentException">It has refused a line.</exception>
    public static async Task<Proto.InspectedPage> Checked(Task<Proto.InspectedPage> answer)
    {
        try
        {
            return await answer;
        }
        catch (RequestRefusedException refused)
        {
            throw new ArgumentException($"{QuotedError.WithoutOutcome(refused.Message)} Nothing was changed.", refused);
        }
    }

    public void AddTo(Command command)
    {
        command.Add(_table);
        command.Add(_file);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_file) is null && !Console.IsInputRedirected)
                result.AddError("Where are the rows? Pipe them into this command, or give --file FILE.");
        });
    }

    public bool UsesStdin(ParseResult result) => result.GetValue(_file) is null;

    /// <summary>Reads the whole input, in batches of consecutive lines.</summary>
    /// <exception cref="ArgumentException">It cannot be read, or has no rows.</exception>
    public List<Proto.RowLines> Read(ParseResult result, Proto.LinesUse use, int linesPerBatch)
    {
        var (file, table) = (result.GetValue(_file), result.GetRequiredValue(_table));
        try
        {
            using var reader = new StreamReader(file?.OpenRead() ?? Console.OpenStandardInput(), Utf8);
            var batches = Split(reader, linesPerBatch).Select(batch =>
                new Proto.RowLines { Table = table, Use = use, FirstLine = batch.First, Text = batch.Text }).ToList();
            return batches.Count > 0 ? batches
                : throw new ArgumentException("The input has no rows. Nothing was changed.");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new ArgumentException($"The input cannot be read: {problem.Message} Nothing was changed.", problem);
        }
    }

    static IEnumerable<(long First, ByteString Text)> Split(StreamReader reader, int linesPerBatch)
    {
        var (text, first, number, hasRows) = (new ArrayBufferWriter<byte>(), 1L, 0L, false);
        while (reader.ReadLine() is { } read)
        {
            // Files that were joined have a byte order mark each.
            var line = CheckedLine(read.TrimStart('\ufeff'), ++number);
            if (hasRows && (text.WrittenCount + line.Length > BatchBytes || number - first >= linesPerBatch))
            {
                yield return (first, ByteString.CopyFrom(text.WrittenSpan));
                text.ResetWrittenCount();
                (first, hasRows) = (number, false);
            }

            hasRows |= !string.IsNullOrWhiteSpace(line);
            Encoding.UTF8.GetBytes(line, text);
            text.Write("\n"u8);
        }

        if (hasRows) yield return (first, ByteString.CopyFrom(text.WrittenSpan));
    }

    static string CheckedLine(string line, long number)
    {
        if (line.AsSpan().ContainsAny('\u0001', '\0'))
            throw new ArgumentException($"Line {number} is not UTF-8. Nothing was changed. Save the input as UTF-8.");
        return Encoding.UTF8.GetByteCount(line) <= MaxBytes ? line : throw new ArgumentException(
            $"Line {number} has more than {RowEditFormat.MaxBytes >> 20} MiB. Nothing was changed. Each line must be "
            + "one row.");
    }
}
