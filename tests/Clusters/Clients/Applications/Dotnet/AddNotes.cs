using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Orders;

/// <summary>A migration that adds a column to an existing table, and a new table.</summary>
[DbContext(typeof(ShopContext))]
[Migration("20260101000000_AddNotes")]
internal sealed class AddNotes : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder)
    {
        _ = migrationBuilder.AddColumn<string>("Note", "items", type: "varchar(200)", nullable: true);
        _ = migrationBuilder.CreateTable(
            "vouchers",
            table => new { Id = table.Column<int>(type: "int"), Code = table.Column<string>(type: "varchar(40)") },
            constraints: table => table.PrimaryKey("PK_vouchers", v => v.Id));
        _ = migrationBuilder.CreateIndex("IX_vouchers_Code", "vouchers", "Code", unique: true);
    }

    protected override void Down(MigrationBuilder migrationBuilder)
    {
        _ = migrationBuilder.DropTable("vouchers");
        _ = migrationBuilder.DropColumn("Note", "items");
    }
}
