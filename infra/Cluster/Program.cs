using MySqlHa.Infra.Build;

// A separate program, so that a stack can generate key pairs on any system that runs Pulumi.
if (args is not [NewSshKey.Word, var comment])
{
    Console.Error.WriteLine($"usage: {NewSshKey.Word} COMMENT");
    return 2;
}

NewSshKey.Print(comment, Console.Out);
return 0;
